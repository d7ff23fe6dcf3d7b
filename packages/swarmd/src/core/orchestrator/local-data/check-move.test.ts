import { getCodec } from "@swarmkit/proto";
import { findCopy } from "@swarmkit/spec/data-model";
import { homeRecords } from "@swarmkit/spec/directories";
import { reportedLabels } from "@swarmkit/spec/labels";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { StatefulWorld } from "../../../testing/stateful-world.ts";
import { putCopy } from "../../local-data/volume-copies.ts";
import { putRecord } from "../../records/records.ts";

const container = { image: "db:1", mounts: [{ type: "VOLUME", source: "data", target: "/data" }] };
const outdate = (world, id) => world.describe(id, { [reportedLabels.features]: "" });
const addSharer = (world, constraints, mode = { replicated: { replicas: 1 } }) => {
  const task = { container, placement: { constraints } };
  world.createService({ id: "other", spec: { annotations: { name: "other" }, ...mode, task } });
};

const addReader = (world, ...others) => {
  const mounts = [{ ...container.mounts[0], readonly: true }, ...others];
  const task = { container: { ...container, mounts } };
  world.createService({ id: "other", spec: { annotations: { name: "other" }, task } });
};
const changeCopy = ({ harness }, fields) =>
  harness.change((tx) => putCopy(tx, { ...findCopy(tx, "data", "node-1"), ...fields }));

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
    "node-2 is unfit",
    (world) => world.describe("node-2", { [`${reportedLabels.fault}disk-hung`]: "" }),
  ],
  [
    "volume data on node-2 has the only copy of other data, from an unknown user",
    (world) =>
      changeCopy(world, {
        nodeId: "node-2",
        dataId: "other",
        writer: "",
        usedBy: "",
        serviceId: "",
      }),
  ],
  [
    "it waits for volume data: it has been removed from node-1",
    (world) => changeCopy(world, { presence: "missing" }),
  ],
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

test("--no-copy moves a slot whose volume has been removed", () => {
  const world = aDatabase();
  changeCopy(world, { presence: "missing" });
  world.requestMove("node-2", { skipsCopy: true });
  expect([world.move()?.phase, world.live()]).toEqual(["done", ["1 node-2 RUNNING/RUNNING"]]);
});

test("a task that has no node cannot move", () => {
  const world = new StatefulWorld(1);
  world.deploy(1, { task: { placement: { constraints: ["node.id==other"] } } });
  world.requestMove("node-1");
  expect(world.move()).toMatchObject({ phase: "failed", error: "the task has no node yet" });
});

test("a task does not move while an update replaces it", () => {
  const world = new StatefulWorld(2);
  world.deploy(1, { update: { order: "START_FIRST" } });
  world.workers.conductOf = () => "never-starts";
  world.force();
  world.requestMove("node-2");
  expect(world.move()?.error).toContain("the task is being replaced");
});

test("a move without a target fails if only the source can run the task", () => {
  const world = new StatefulWorld(1);
  world.deploy(1);
  world.requestMove("");
  expectAborted(world, "no other node can run the task");
});

test("a move fails with the allocator's reason if its task gets no address", () => {
  const world = new StatefulWorld(2);
  for (const id of ["node-1", "node-2"]) {
    const { description } = world.harness.get("node", id);
    const engine = { ...description.engine, plugins: [{ type: "Network", name: "overlay" }] };
    world.harness.patch("node", id, { description: { ...description, engine } });
  }
  const ipam = { configs: [{ subnet: "10.9.0.0/29" }] };
  world.harness.create(
    "network",
    getCodec("Network").create({ id: "small", spec: { annotations: { name: "small" }, ipam } }),
  );
  world.deploy(1, { task: { networks: [{ target: "small" }] } });
  world.scale(6);
  world.requestMove("node-2");
  expect(world.move()).toMatchObject({
    phase: "failed",
    error: expect.stringContaining("network small has no free address"),
  });
});

test("a volume may move to its stack's home, and not away from it", () => {
  const world = new StatefulWorld(3);
  world.createService({
    spec: { annotations: { name: "web", labels: { [stackLabel]: "shop" } }, task: { container } },
  });
  const blank = homeRecords.read(getCodec("Resource").create({}));
  const home = {
    ...blank,
    nodeId: "node-2",
    hostname: "node-2",
    directory: "/srv",
    services: ["web"],
  };
  world.harness.change((tx) => putRecord(tx, homeRecords, "shop", home));
  world.requestMove("node-3");
  expectAborted(world, "it needs directory /srv on node-2");
  world.requestMove("node-2");
  world.finishCopy();
  world.finishCopy();
  expect([world.move()?.phase, world.live()]).toEqual(["done", ["1 node-2 RUNNING/RUNNING"]]);
});

test("a move is refused while a removed service's task still writes to its volume", () => {
  const world = aDatabase();
  addSharer(world, []);
  world.workers.conductOf = () => "never-stops";
  world.harness.remove("service", "other");
  world.requestMove("node-2");
  expectAborted(world, "a task of a removed service is still stopping on its volumes");
});

test("a drain's move is aborted if a companion is scaled down before a target is found", () => {
  const world = aDatabase();
  addReader(world);
  for (const id of ["node-2", "node-3"]) world.setNode(id, { availability: "PAUSE" });
  world.drain("node-1", { "drain-move-volumes": "true" });
  world.scale(0, "other");
  expectAborted(
    world,
    "other.1 shares its volumes and must move too, but the service was scaled down",
  );
});

test("a move is aborted if the companion that brought one of its volumes is removed", () => {
  const world = aDatabase();
  addReader(world, { type: "VOLUME", source: "logs", target: "/logs" });
  world.requestMove("node-2");
  world.harness.remove("service", "other");
  expectAborted(world, "the users of its volumes have changed");
});

test("a move is aborted if a task that it does not know appears on its source", () => {
  const world = aDatabase();
  world.requestMove("node-2");
  addSharer(world, []);
  const [{ id, status }] = world.tasks("other");
  world.harness.patch("task", id, { nodeId: "node-1", status: { ...status, state: "ASSIGNED" } });
  expectAborted(world, "other.1 has begun to use its volumes");
});
