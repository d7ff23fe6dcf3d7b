import { reportedLabels } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { StatefulWorld } from "../../../testing/stateful-world.ts";

test("a replica that has not started on an unfit node is replaced, even without restarts", () => {
  const world = new StatefulWorld(2);
  world.workers.conductOf = ({ nodeId }) => (nodeId === "node-1" ? "never-prepares" : "runs");
  world.deploy(1, { task: { restart: { condition: "NONE" } } });
  world.describe("node-1", { [`${reportedLabels.fault}disk-hung`]: "" });
  world.harness.advance(2000);
  expect(world.live()).toEqual(["1 node-2 RUNNING/RUNNING"]);
});
