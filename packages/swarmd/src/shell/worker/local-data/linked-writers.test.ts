import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { taskMarkers } from "@swarmkit/spec/labels";
import { expect, onTestFinished, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { hostDisk } from "./host-disk.ts";
import { admitLinkedPaths } from "./linked-writers.ts";
import { locateOrigin } from "./stale-mounts.ts";

const kept = { [taskMarkers.keepsVolumes]: "" };

test.each([
  { own: "link", other: "data", isRefused: true },
  { own: "data/inner", other: "link", isRefused: true },
  { own: "link/new", other: "data", isRefused: true },
  { own: "bound/inner", other: "data", isRefused: true },
  { own: "bound/inner", other: "data/other" },
  { own: "link", other: "data", volume: "bind", isRefused: true },
  { own: "data", other: "data", volume: "bind" },
  { own: "data/inner", other: "data", volume: "plain", isRefused: true },
  { own: "data", other: "data/inner", volume: "plain" },
  { own: "link", other: "link" },
  { own: "link", other: "apart" },
  { own: "link", other: "data", service: "web" },
  { own: "link", other: "data", isKnown: true },
  { own: "link", other: "data", labels: {} },
  { own: "link", other: "data", labels: { [taskMarkers.keepsVolumes]: "/d=shared" } },
])(
  "%j",
  async ({ own, other, service = "db", labels = kept, isKnown, isRefused = false, volume }) => {
    const root = mkdtempSync("/var/tmp/swarmkit-");
    onTestFinished(() => rmSync(root, { recursive: true }));
    mkdirSync(`${root}/data/inner`, { recursive: true });
    symlinkSync("data", `${root}/link`);
    const source = `${root}/${own}`;
    const claims = {
      [taskMarkers.directoryClaims]: JSON.stringify(isKnown ? { [source]: "1" } : {}),
    };
    const task = aTask({
      annotations: { labels: { ...labels, ...claims } },
      serviceAnnotations: { name: "web" },
      spec: { container: { mounts: [{ type: "BIND", source, target: "/d" }] } },
    });
    const writer = {
      Names: ["/writer"],
      State: "running",
      Labels: { "com.docker.swarm.service.name": service },
      Mounts: [
        {
          Name: volume,
          Source: `${root}/${volume === "bind" ? "_data" : other}`,
          Destination: "/x",
          RW: true,
        },
      ],
    };
    const Options = volume === "bind" ? { o: "bind", device: `${root}/${other}` } : null;
    const inspectVolumes = async () => [{ Name: volume, Options }];
    const engine = { inspectVolumes, listContainers: async () => [writer] };
    const table = `1 0 8:1 / / rw - ext4 /dev/sda rw\n2 1 8:1 ${root}/data ${root}/bound rw - ext4 /dev/sda rw`;
    const locate = (real) => locateOrigin(real, table);
    const disk = { ...hostDisk, locate, seesHostPaths: async () => true };
    const error = await admitLinkedPaths({ disk, engine }, task, undefined).catch(String);
    expect(error).toEqual(
      isRefused ? expect.stringContaining("to which writer writes") : undefined,
    );
  },
);
