import { directoryRecords } from "@swarmkit/spec/directories";
import { expect, test } from "vitest";
import { StatefulWorld } from "../../../testing/stateful-world.ts";
import { listRecords } from "../../records/records.ts";

const container = { mounts: [{ type: "BIND", source: "/srv/data", target: "/data" }] };
const listHosts = ({ harness }) =>
  [...listRecords(harness.view, directoryRecords).values()].map(({ nodeId }) => nodeId);

test("a global task's directory is forgotten with its node", () => {
  const world = new StatefulWorld(2);
  world.createService({ spec: { global: {}, task: { container } } });
  expect(listHosts(world)).toEqual(["node-1", "node-2"]);
  world.harness.remove("node", "node-1");
  expect(listHosts(world)).toEqual(["node-2"]);
});

test("a task that is reported as running just before its node's removal records no directory", () => {
  const world = new StatefulWorld(1);
  world.workers.conductOf = () => "never-starts";
  world.createService({ spec: { global: {}, task: { container } } });
  world.reportUnheard(world.tasks()[0].id, "RUNNING");
  world.harness.remove("node", "node-1");
  expect(listHosts(world)).toEqual([]);
});
