import { reportedLabels } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { StatefulWorld } from "../../../testing/stateful-world.ts";

const container = { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] };
const outdate = (world, id) => world.describe(id, { [reportedLabels.features]: "" });
const addSharer = (world, constraints, mode = { replicated: { replicas: 1 } }) => {
  const task = { container, placement: { constraints } };
  world.createService({ id: "other", spec: { annotations: { name: "other" }, ...mode, task } });
};

function aDatabase() {
  const world = new StatefulWorld(3);
  world.deploy(1, { task: { container }, policies: { "sticky-volumes": "true" } });
  return world;
}

function expectAborted(world, error) {
  expect(world.move()).toMatchObject({ phase: "failed", error: expect.stringContaining(error) });
  const nodeIds = world.harness.view
    .find("task", { by: "service", serviceId: "service-1" })
    .filter(({ desiredState }) => desiredState === "RUNNING")
    .map(({ nodeId }) => nodeId);
  expect(nodeIds).toEqual(["node-1"]);
}

test.each([
  ["node-2 cannot copy volumes", (world) => outdate(world, "node-2")],
  ["node-1 cannot copy volumes", (world) => outdate(world, "node-1")],
  [
    "these managers do not support moves: node-3",
    (world) => {
      outdate(world, "node-3");
      const { spec } = world.harness.get("node", "node-3");
      const manager = { role: "MANAGER", spec: { ...spec, desiredRole: "MANAGER" } };
      world.harness.patch("node", "node-3", manager);
    },
  ],
  [
    "global service other also writes to its volumes",
    (world) => addSharer(world, ["node.id==node-1"], { global: {} }),
  ],
  [
    "service other also uses its volumes, and its constraints exclude node-2",
    (world) => addSharer(world, ["node.id!=node-2"]),
  ],
])("a move is refused because %s", (error, prepare) => {
  const world = aDatabase();
  prepare(world);
  world.requestMove("node-2");
  expectAborted(world, error);
});

test("a move is aborted if its target is removed", () => {
  const world = aDatabase();
  world.requestMove("node-2");
  world.harness.remove("node", "node-2");
  expectAborted(world, "the target node was removed");
});

test("a service that is created during a move waits for it, and follows the data", () => {
  const world = aDatabase();
  const places = () =>
    world.harness.view.find("task", { by: "service", serviceId: "other" }).map((it) => it.nodeId);
  world.requestMove("node-2");
  addSharer(world, []);
  world.finishCopy();
  expect(places()).toEqual([""]);
  world.finishCopy();
  world.harness.advance(1000);
  expect([world.move()?.phase, places()]).toEqual(["done", ["node-2"]]);
});

test("a global service's task does not move", () => {
  const world = new StatefulWorld(1);
  world.createService({ spec: { global: {} } });
  world.requestMove("node-1");
  expectAborted(world, "only a replicated service's tasks can move");
});

test.each([
  ["the slot has no task", (world) => world.updateSpec(() => ({ replicated: { replicas: 0 } }))],
  ["the node with its volumes was removed", (world) => world.harness.remove("node", "node-1")],
])("nothing is copied if %s", (error, prepare) => {
  const world = aDatabase();
  prepare(world);
  world.requestMove("node-2");
  expect(world.move()).toMatchObject({ phase: "failed", error: expect.stringContaining(error) });
});
