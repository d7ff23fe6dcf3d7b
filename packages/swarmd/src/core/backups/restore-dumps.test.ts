import { newRestore } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { StatefulWorld } from "../../testing/stateful-world.ts";
import { selectLoaded } from "./restore-dumps.ts";

const names = ["data", "logs"];

test.each([
  [[], [], { message: "the restore command has not changed any volume" }],
  [["data"], [], { value: [{ name: "data" }] }],
  [names, [], { message: expect.stringContaining("add --volume for each one") }],
  [names, ["logs"], { value: [{ name: "logs" }] }],
])(
  "what a load replaces if it has changed %j, and %j is chosen",
  (changed, chosenVolumes, outcome) => {
    const world = new StatefulWorld(1);
    const mounts = names.map((source) => ({ type: "VOLUME", source, target: `/${source}` }));
    world.deploy(1, { task: { container: { mounts } } });
    const service = world.harness.get("service", "service-1");
    const request = {
      view: world.harness.view,
      service,
      restore: { ...newRestore, chosenVolumes },
    };
    const staged = names.map((name) => ({
      name,
      source: name,
      isUnfilled: !changed.includes(name),
    }));
    expect(selectLoaded(request, { slot: 1, nodeId: "node-1" }, staged)).toMatchObject(outcome);
  },
);
