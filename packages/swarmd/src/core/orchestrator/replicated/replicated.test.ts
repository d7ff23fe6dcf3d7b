import { expect, test } from "vitest";
import { aService, aTask } from "../../../testing/builders.ts";
import {
  aStartedWorld,
  anOrchestratedWorld as aWorld,
} from "../../../testing/orchestration-world.ts";

test("a new service gets one task for each replica, in slots from 1", () => {
  const world = aStartedWorld(3);
  expect(world.summary()).toEqual(["1 RUNNING/RUNNING", "2 RUNNING/RUNNING", "3 RUNNING/RUNNING"]);
});

test("a service that predates the leader gets its tasks", () => {
  const world = aWorld();
  world.createService({ spec: { replicated: { replicas: 2 } } });
  expect(world.summary()).toEqual([]);
  world.harness.start();
  expect(world.wanted()).toHaveLength(2);
});

test("a task is created from its service's spec and version", () => {
  const world = aWorld({ isWithoutWorkers: true });
  world.harness.start();
  const endpoint = { mode: "DNSRR", ports: [] } as const;
  world.createService({ specVersion: { index: 7 }, spec: { endpoint } });
  const [task] = world.tasks();
  expect(task?.spec).toEqual(world.service().spec.task);
  expect(task?.specVersion).toEqual({ index: 7 });
  expect(task?.endpoint?.spec).toEqual(world.service().spec.endpoint);
  expect(task?.status).toMatchObject({ state: "NEW", message: "created" });
  expect(task?.serviceAnnotations.name).toBe("web");
});

test("the cluster's log driver is used where the service names none", () => {
  const world = aWorld({ isWithoutWorkers: true });
  const cluster = world.harness.get("cluster", "cluster-1");
  const logDriver = { name: "journald", options: {} };
  world.harness.patch("cluster", cluster.id, {
    spec: { ...cluster.spec, taskDefaults: { logDriver } },
  });
  world.harness.start();
  world.createService();
  world.createService({
    id: "service-2",
    spec: { annotations: { name: "own" }, task: { logDriver: { name: "json-file" } } },
  });
  expect(world.tasks("service-1")[0]?.logDriver?.name).toBe("journald");
  expect(world.tasks("service-2")[0]?.logDriver?.name).toBe("json-file");
});

test("a very large service's tasks are created in batches, yielding in between", () => {
  const world = aWorld({ isWithoutWorkers: true });
  world.harness.start();
  world.createService({ spec: { replicated: { replicas: 3000 } } });
  expect(world.tasks()).toHaveLength(2000);
  world.harness.advance(0);
  expect(new Set(world.tasks().map((task) => task.slot)).size).toBe(3000);
});

test("a very large service's tasks are removed in batches", () => {
  const world = aWorld({ isWithoutWorkers: true });
  world.harness.start();
  world.createService({ spec: { replicated: { replicas: 3000 } } });
  world.harness.advance(0);
  const countTold = (): number =>
    world.tasks().filter(({ desiredState }) => desiredState === "REMOVE").length;
  world.harness.remove("service", "service-1");
  expect(countTold()).toBe(2000);
  world.harness.advance(0);
  expect(countTold()).toBe(3000);
});

test("an empty batch does not delay the next one", () => {
  const world = aWorld({ isWithoutWorkers: true });
  world.harness.start();
  world.createService({ spec: { replicated: { replicas: 5000 } } });
  world.harness.advance(0);
  world.harness.advance(0);
  world.harness.remove("service", "service-1");
  const untold = world.tasks().filter(({ desiredState }) => desiredState !== "REMOVE");
  expect(untold).toHaveLength(3000);
  for (const { id } of untold.slice(0, 2000)) world.harness.remove("task", id);
  world.harness.advance(0);
  world.harness.advance(0);
  expect(world.tasks().every(({ desiredState }) => desiredState === "REMOVE")).toBe(true);
});

test("with very many tasks, a new leader reconciles services after it has adopted the tasks", () => {
  const world = aWorld({ isWithoutWorkers: true });
  const nodeId = "node-1";
  const running = { nodeId, status: { state: "RUNNING" } } as const;
  world.createService({ spec: { replicated: { replicas: 20_001 } } });
  const { spec, specVersion } = world.service();
  const task = aTask({ ...running, spec: spec.task, specVersion });
  const tasks = Array.from({ length: 20_001 }, (_, n) => ({
    ...task,
    id: `old-${n}`,
    slot: n + 1,
  }));
  world.harness.create("task", ...tasks);
  world.createService({ id: "service-2", spec: { annotations: { name: "small" } } });
  world.harness.start();
  expect(world.tasks("service-2")).toHaveLength(0);
  world.harness.advance(0);
  expect(world.tasks("service-2")).toHaveLength(1);
  expect(world.tasks()).toHaveLength(20_001);
});

test("a very large service that changes during task creation is replanned", () => {
  const world = aWorld({ isWithoutWorkers: true });
  world.harness.start();
  world.createService({ spec: { replicated: { replicas: 5000 } } });
  world.scale(2500);
  world.harness.advance(1000);
  expect(world.wanted().map(({ slot }) => slot)).toHaveLength(2500);
  expect(new Set(world.wanted().map(({ slot }) => slot)).size).toBe(2500);
});

test("scaling up fills the lowest free slots", () => {
  const world = aStartedWorld(2);
  world.scale(4);
  expect(world.wanted().map((task) => task.slot)).toEqual([1, 2, 3, 4]);
});

test("scaling down removes the surplus tasks", () => {
  const world = aStartedWorld(4);
  world.scale(1);
  expect(world.wanted()).toHaveLength(1);
  expect(world.summary().filter((line) => line.includes("REMOVE"))).toHaveLength(3);
});

test("a scaled-down slot is refilled even though its old task still exists", () => {
  const world = aStartedWorld(2);
  world.scale(1);
  world.scale(2);
  expect(world.wanted().map((task) => task.slot)).toEqual([1, 2]);
});

test("a scaled-down slot is refilled even if the service never restarts tasks", () => {
  const world = aStartedWorld(2, { service: { task: { restart: { condition: "NONE" } } } });
  world.setImage("new:1");
  world.harness.advance(60_000);
  world.scale(1);
  world.scale(2);
  expect(world.wanted().map((task) => task.slot)).toEqual([1, 2]);
});

test("scaling down removes the slot's task history", () => {
  const world = aStartedWorld(2);
  world.setImage("new:1");
  world.scale(1);
  expect(world.summary()).toEqual([
    "1 SHUTDOWN/SHUTDOWN",
    "1 RUNNING/RUNNING",
    "2 REMOVE/SHUTDOWN",
    "2 REMOVE/SHUTDOWN",
  ]);
});

test("remaining tasks of scaled-down slots are removed at the next change", () => {
  const world = aStartedWorld(3);
  world.scale(1);
  expect(world.tasks()).toHaveLength(3);
  world.updateSpec((spec) => ({ annotations: { ...spec.annotations, labels: { a: "b" } } }));
  expect(world.summary()).toEqual(["1 RUNNING/RUNNING"]);
});

test("a task of a scaled-down slot is kept until it has stopped", () => {
  const world = aStartedWorld(2);
  world.workers.conductOf = () => "never-stops";
  world.scale(1);
  world.updateSpec((spec) => ({ annotations: { ...spec.annotations, labels: { a: "b" } } }));
  expect(world.summary()).toEqual(["1 RUNNING/RUNNING", "2 REMOVE/RUNNING"]);
});

test("scaling to zero stops all tasks", () => {
  const world = aStartedWorld(2);
  world.scale(0);
  expect(world.wanted()).toEqual([]);
});

test("a deleted task is recreated in its slot", () => {
  const world = aStartedWorld(3);
  const second = world.tasks()[1];
  world.harness.remove("task", second?.id ?? "");
  expect(world.summary()).toEqual(["1 RUNNING/RUNNING", "2 RUNNING/RUNNING", "3 RUNNING/RUNNING"]);
  expect(world.tasks()[1]?.id).not.toBe(second?.id);
});

test("a removed service has all its tasks removed", () => {
  const world = aStartedWorld(2);
  world.harness.remove("service", "service-1");
  expect(world.summary()).toEqual(["1 REMOVE/SHUTDOWN", "2 REMOVE/SHUTDOWN"]);
});

test("a slot that is filled again waits for its old task to stop", () => {
  const world = aStartedWorld(2);
  world.workers.conductOf = () => "never-stops";
  world.scale(1);
  world.scale(2);
  expect(world.summary()).toEqual(["1 RUNNING/RUNNING", "2 REMOVE/RUNNING", "2 READY/READY"]);
  world.report(world.tasks()[1]?.id ?? "", "SHUTDOWN");
  expect(world.wanted()).toMatchObject([{ slot: 1 }, { slot: 2, desiredState: "RUNNING" }]);
});

test("a late event for a removed service creates no tasks", () => {
  const world = aWorld({ isWithoutWorkers: true });
  world.harness.start();
  world.harness.batch((store) => {
    store.update((transaction) => transaction.create("service", aService()));
  });
  world.harness.batch((store) => {
    store.update((transaction) => transaction.remove("service", "service-1"));
  });
  world.harness.settle();
  expect(world.harness.view.count("task")).toBe(0);
});
