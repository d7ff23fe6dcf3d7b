import { expect, test } from "vitest";
import { aNode, aTask } from "../../../testing/builders.ts";
import {
  anOrchestratedWorld as aWorld,
  aWorldWithService,
  type OrchestrationWorld,
} from "../../../testing/orchestration-world.ts";

const second = 1_000;

function aGlobalWorld(): OrchestrationWorld {
  return aWorldWithService({ global: {} });
}

const everywhere = ["node-1 RUNNING/RUNNING", "node-2 RUNNING/RUNNING", "node-3 RUNNING/RUNNING"];

test("a global service has one task on every node", () => {
  expect(aGlobalWorld().places()).toEqual(everywhere);
});

test("a node that joins gets a task, of each global service", () => {
  const world = aGlobalWorld();
  world.createService({ id: "service-2", spec: { annotations: { name: "two" }, global: {} } });
  world.harness.create("node", aNode({ id: "node-4" }));
  expect(world.places()).toEqual([...everywhere, "node-4 RUNNING/RUNNING"]);
  expect(world.places("service-2")).toEqual([...everywhere, "node-4 RUNNING/RUNNING"]);
});

/** A machine that asked to join, and that nobody has accepted yet. */
const stranger = aNode({
  id: "stranger",
  status: { state: "UNKNOWN" },
  spec: { membership: "PENDING" },
  certificate: { status: { state: "PENDING" } },
});

test("a pending node gets no task until it is accepted", () => {
  const world = aGlobalWorld();
  world.harness.create("node", stranger);
  expect(world.places()).toEqual(everywhere);
  const spec = { ...stranger.spec, membership: "ACCEPTED" } as const;
  world.harness.patch("node", "stranger", { spec });
  world.setNode("stranger", { state: "READY" });
  expect(world.places()).toEqual([...everywhere, "stranger RUNNING/RUNNING"]);
});

test("a pending node does not block an update", () => {
  const world = aGlobalWorld();
  world.workers.conductOf = ({ nodeId }) => (nodeId === "stranger" ? "never-starts" : "runs");
  world.harness.create("node", stranger);
  world.setImage("new:1");
  world.harness.advance(60 * second);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("a new leader shuts down a task that its predecessor created for a pending node", () => {
  const world = aWorld();
  world.createService({ spec: { global: {} } });
  const { spec } = world.service();
  const known = { spec: spec.task, slot: 0, specVersion: { index: 0 } } as const;
  world.harness.create("node", stranger);
  world.harness.create(
    "task",
    aTask({ ...known, id: "a", nodeId: "stranger", status: { state: "PENDING" } }),
  );
  world.harness.start();
  expect(world.wanted().map(({ nodeId }) => nodeId)).toEqual(["node-1", "node-2", "node-3"]);
});

test("deleting a node removes its tasks", () => {
  const world = aGlobalWorld();
  world.harness.remove("node", "node-3");
  expect(world.places()).toEqual(everywhere.slice(0, 2));
});

test.each([{ availability: "DRAIN" }, { state: "DOWN" }] as const)(
  "a node that is %j loses its task, and gets another when it is back",
  (change) => {
    const world = aGlobalWorld();
    world.setNode("node-1", change);
    expect(world.wanted().map(({ nodeId }) => nodeId)).toEqual(["node-2", "node-3"]);
    world.harness.advance(60 * second);
    expect(world.wanted()).toHaveLength(2);
    world.setNode("node-1", { availability: "ACTIVE", state: "READY" });
    expect(world.places()).toEqual(["node-1 SHUTDOWN/SHUTDOWN", ...everywhere]);
  },
);

test("a node that is back stops its old task before it starts the new one", () => {
  const world = aGlobalWorld();
  world.workers.conductOf = () => "never-stops";
  world.setNode("node-1", { state: "DOWN" });
  world.setNode("node-1", { state: "READY" });
  expect(world.places().slice(0, 2)).toEqual(["node-1 SHUTDOWN/RUNNING", "node-1 READY/READY"]);
  world.report(world.tasks()[0]?.id ?? "", "SHUTDOWN");
  expect(world.places()).toEqual(["node-1 SHUTDOWN/SHUTDOWN", ...everywhere]);
});

test.each(["UNKNOWN", "DISCONNECTED"] as const)("a node in state %s keeps its task", (state) => {
  const world = aGlobalWorld();
  world.setNode("node-1", { state });
  expect(world.places()).toEqual(everywhere);
});

test("a paused node keeps its task, and gets no other until it is active", () => {
  const world = aGlobalWorld();
  world.setNode("node-1", { availability: "PAUSE" });
  expect(world.places()).toEqual(everywhere);
  world.report(world.tasks()[0]?.id ?? "", "FAILED");
  world.harness.advance(60 * second);
  expect(world.places()).toEqual(["node-1 SHUTDOWN/FAILED", ...everywhere.slice(1)]);
  world.setNode("node-1", { availability: "ACTIVE" });
  expect(world.places()).toEqual(["node-1 SHUTDOWN/FAILED", ...everywhere]);
});

// The updater watches for failures until five seconds after its last task.
test.each([1, 60])(
  "a node that is paused for %i s of an update catches up afterwards",
  (seconds) => {
    const world = aGlobalWorld();
    world.setNode("node-1", { availability: "PAUSE" });
    world.setImage("new:1");
    world.harness.advance(seconds * second);
    const images = () => world.wanted().map(({ spec }) => spec.container?.image);
    expect(images().toSorted()).toEqual(["new:1", "new:1", "swarmkit-test:latest"]);
    world.setNode("node-1", { availability: "ACTIVE" });
    expect(images()).toEqual(["new:1", "new:1", "new:1"]);
  },
);

test("nodes that return one by one all catch up with the update", () => {
  const delay = { seconds: 10 };
  const world = aWorldWithService({ global: {}, update: { parallelism: 1, delay } });
  for (const id of ["node-1", "node-2", "node-3"]) world.setNode(id, { availability: "PAUSE" });
  world.setImage("new:1");
  expect(world.service().updateStatus).toBeUndefined();
  for (const id of ["node-3", "node-1", "node-2"]) world.setNode(id, { availability: "ACTIVE" });
  const updated = () =>
    world.wanted().filter(({ spec }) => spec.container?.image === "new:1").length;
  expect(updated()).toBe(1);
  world.harness.advance(60 * second);
  expect(updated()).toBe(3);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("only nodes that meet the constraints have a task, whichever of the two changes", () => {
  const world = aWorldWithService({
    global: {},
    task: { placement: { constraints: ["node.labels.zone==a"] } },
  });
  const nodes = () => world.wanted().map(({ nodeId }) => nodeId);
  const setZone = (id: string, zone: string) => {
    const { spec } = world.harness.get("node", id);
    const annotations = { ...spec.annotations, labels: { zone } };
    world.harness.patch("node", id, { spec: { ...spec, annotations } });
  };
  expect(nodes()).toEqual([]);
  setZone("node-2", "a");
  setZone("node-3", "a");
  expect(nodes()).toEqual(["node-2", "node-3"]);
  setZone("node-3", "b");
  expect(nodes()).toEqual(["node-2"]);
  const placement = { constraints: ["node.labels.zone==b"] };
  world.updateSpec((spec) => ({ task: { ...spec.task, placement } }));
  expect(nodes()).toEqual(["node-3"]);
});

test("a task that fails is restarted on its node, after the delay", () => {
  const world = aGlobalWorld();
  world.report(world.tasks()[1]?.id ?? "", "FAILED");
  const [first, last] = [everywhere[0], everywhere[2]];
  expect(world.places()).toEqual([first, "node-2 SHUTDOWN/FAILED", "node-2 READY/READY", last]);
  world.harness.advance(5 * second);
  expect(world.places()).toEqual([first, "node-2 SHUTDOWN/FAILED", ...everywhere.slice(1)]);
});

test("restart attempts are counted per node", () => {
  const restart = { condition: "ANY", delay: { seconds: 0 }, maxAttempts: 1 } as const;
  const world = aWorldWithService({ global: {}, task: { restart } });
  const fail = (nodeId: string) => {
    const task = world.wanted().find((candidate) => candidate.nodeId === nodeId);
    world.report(task?.id ?? "", "FAILED");
  };
  fail("node-1");
  fail("node-2");
  expect(world.wanted()).toHaveLength(3);
  fail("node-1");
  expect(world.wanted().map(({ nodeId }) => nodeId)).toEqual(["node-3", "node-2"]);
});

test("a deleted task is recreated on its node, and deleting the service stops all tasks", () => {
  const world = aGlobalWorld();
  world.harness.remove("task", world.tasks()[0]?.id ?? "");
  expect(world.places()).toEqual(everywhere);
  world.harness.remove("service", "service-1");
  expect(world.wanted()).toEqual([]);
});

test("nodes are updated one after the other, with the delay", () => {
  const delay = { seconds: 10 };
  const world = aWorldWithService({ global: {}, update: { parallelism: 1, delay } });
  world.setImage("new:1");
  const updated = () =>
    world.wanted().filter(({ spec }) => spec.container?.image === "new:1").length;
  expect(updated()).toBe(1);
  world.harness.advance(10 * second);
  expect(updated()).toBe(2);
  world.harness.advance(60 * second);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
  expect(new Set(world.wanted().map(({ nodeId }) => nodeId)).size).toBe(3);
});

test("a failing update is rolled back on every node", () => {
  const world = aWorldWithService({
    global: {},
    update: { parallelism: 1, failureAction: "ROLLBACK" },
  });
  world.workers.conductOf = ({ spec }) => (spec.container?.image === "bad:1" ? "fails" : "runs");
  world.setImage("bad:1");
  world.harness.advance(60 * second);
  expect(world.service().updateStatus?.state).toBe("ROLLBACK_COMPLETED");
  const images = new Set(world.wanted().map(({ spec }) => spec.container?.image));
  expect(images).toEqual(new Set(["swarmkit-test:latest"]));
});

test("an update skips a node that is drained before it is reached", () => {
  const delay = { seconds: 10 };
  const world = aWorldWithService({ global: {}, update: { parallelism: 1, delay } });
  world.setImage("new:1");
  for (const id of ["node-2", "node-3"]) world.setNode(id, { availability: "DRAIN" });
  world.harness.advance(60 * second);
  expect(world.wanted().map(({ nodeId }) => nodeId)).toEqual(["node-1"]);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("a new leader reconciles terminated, surplus, missing and orphaned tasks", () => {
  const world = aWorld({ nodes: 4 });
  world.createService({ spec: { global: {} } });
  const { spec } = world.service();
  const known = { spec: spec.task, slot: 0, specVersion: { index: 0 } } as const;
  world.setNode("node-4", { availability: "DRAIN" });
  world.harness.create(
    "task",
    aTask({ ...known, id: "a", nodeId: "node-1", status: { state: "FAILED" } }),
    aTask({ ...known, id: "b", nodeId: "node-2", status: { state: "RUNNING" } }),
    aTask({ ...known, id: "c", nodeId: "node-2", status: { state: "RUNNING" } }),
    aTask({ ...known, id: "d", nodeId: "node-4", status: { state: "RUNNING" } }),
    aTask({ ...known, id: "e", nodeId: "gone", status: { state: "RUNNING" } }),
    aTask({ ...known, id: "f", nodeId: "node-1", serviceId: "gone", status: { state: "FAILED" } }),
  );
  world.harness.start();
  world.harness.advance(5 * second);
  expect(
    world
      .wanted()
      .map(({ nodeId }) => nodeId)
      .toSorted(),
  ).toEqual(["node-1", "node-2", "node-3"]);
  expect(world.harness.view.get("task", "e")).toBeUndefined();
  expect(world.harness.view.get("task", "f")).toBeUndefined();
});

test("a node that joins during the rollout of a very large service gets one task", () => {
  const world = aWorld({ nodes: 2100, isWithoutWorkers: true });
  world.harness.start();
  world.createService({ spec: { global: {} } });
  expect(world.tasks()).toHaveLength(2000);
  world.harness.create("node", aNode({ id: "late" }));
  world.harness.advance(second);
  const places = world.tasks().map(({ nodeId }) => nodeId);
  expect([places.length, new Set(places).size, places.includes("late")]).toEqual([
    2101,
    2101,
    true,
  ]);
});
