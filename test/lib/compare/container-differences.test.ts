import { expect, test } from "vitest";
import type { ContainerInfo } from "../docker/docker-world.ts";
import { findDifferences } from "./container-differences.ts";
import { findReason } from "./container-reasons.ts";

/** As two engines would describe containers of one service. */
function describe(name: string, settings: object = {}): ContainerInfo {
  const id = name.repeat(64);
  const labels = {
    "com.docker.swarm.task.id": `task-${name}`,
    "com.docker.swarm.node.id": `node-${name}`,
  };
  return {
    Id: id,
    State: { Running: true, StartedAt: `2026-01-0${name}T00:00:00Z` },
    HostsPath: `/data-${name}/containers/${id}/hosts`,
    Config: { Image: "web:1", Env: [`TASK=task-${name}`], Labels: labels },
    ...settings,
  };
}

test("the comparison ignores IDs and mount order, and treats empty values as absent", () => {
  const mounts = [
    { Target: "/a", Source: "x" },
    { Target: "/b", Source: "y" },
  ];
  const one = describe("1", { HostConfig: { Mounts: mounts, Isolation: "default" } });
  const other = describe("2", { HostConfig: { Mounts: mounts.toReversed(), Init: false } });
  expect(findDifferences(one, other)).toEqual([]);
});

test("a difference is named after its setting, and an unlisted one has no reason", () => {
  const one = describe("1", { HostConfig: { Mounts: [{ Target: "/a" }], Memory: 1 } });
  const other = describe("2", {
    Mounts: [{ Destination: "/b" }],
    HostConfig: {
      Mounts: [{ Target: "/a", Source: "swarmkit.node-2.task-2.0-0" }, { Target: "/b" }],
    },
  });
  const differences = findDifferences(one, other);
  expect(differences).toEqual([
    { setting: "HostConfig.Memory", left: 1, right: undefined },
    {
      setting: "HostConfig.Mounts[/a].Source",
      left: undefined,
      right: "swarmkit.<node>.<task>.0-0",
    },
    { setting: "HostConfig.Mounts[/b]", left: undefined, right: { Target: "/b" } },
    { setting: "Mounts[/b]", left: undefined, right: { Destination: "/b" } },
  ]);
  const whats = differences.map((difference) => findReason(difference)?.what);
  expect(whats).toEqual([undefined, "Anonymous volumes", undefined, undefined]);
});
