import { countTasks } from "@swarmkit/spec";
import { outageMessages } from "@swarmkit/spec/fitness";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import type { TableName, Tables } from "../store/types.ts";
import { TaskCounter } from "./task-counter.ts";

function aWorld() {
  const counter = new TaskCounter();
  const harness = new ComponentHarness([
    {
      start: () => undefined,
      handle: (commit) => counter.observe(commit, harness.view),
      tick: () => undefined,
      nextDeadline: () => undefined,
    },
  ]);
  harness.start();
  return { counter, harness };
}

test("tasks on a down node are not counted, and idle services are omitted", () => {
  const { counter, harness } = aWorld();
  harness.create(
    "service",
    aService({ id: "1", spec: { annotations: { name: "web" }, replicated: { replicas: 3 } } }),
    aService({ id: "2", spec: { annotations: { name: "db" }, global: {} } }),
    aService({ id: "3", spec: { annotations: { name: "idle" }, replicated: { replicas: 0 } } }),
  );
  harness.create("node", aNode({ id: "up" }), aNode({ id: "down", status: { state: "DOWN" } }));
  harness.create(
    "task",
    aTask({ id: "a", serviceId: "1", slot: 2, nodeId: "up", status: { state: "RUNNING" } }),
    aTask({ id: "b", serviceId: "1", slot: 1, nodeId: "down", status: { state: "RUNNING" } }),
    aTask({ id: "d", serviceId: "2", nodeId: "up", status: { state: "RUNNING" } }),
    aTask({ id: "e", serviceId: "gone", nodeId: "up", status: { state: "RUNNING" } }),
  );
  expect(counter.count(harness.view)).toEqual({
    counts: [
      { serviceId: "1", running: 1, wanted: 3, completed: 0 },
      { serviceId: "2", running: 1, wanted: 1, completed: 0 },
    ],
  });
  expect(counter.find("2", harness.view)).toEqual({ running: 1, wanted: 1, completed: 0 });
  expect(counter.find("gone", harness.view)).toBeUndefined();
  const counts = ["", outageMessages.awaited].map((message) => {
    put(harness, "node", aNode({ id: "up", status: { state: "UNKNOWN", message } }));
    return counter.find("2", harness.view)?.running;
  });
  expect(counts).toEqual([1, 0]);
});

const few = fc.integer({ min: 0, max: 3 }).map(String);
/** A service's id and a slot. */
const taskId = fc.tuple(few, few).map((parts) => parts.join(""));
const table = fc.constantFrom<TableName>("node", "service", "task");
const status = fc.constantFrom(
  { state: "READY" },
  { state: "DOWN" },
  { state: "UNKNOWN" },
  { state: "UNKNOWN", message: outageMessages.awaited },
);
const change = fc.oneof(
  fc.record({ nodeId: few, status }),
  fc.record({ serviceId: few, replicas: fc.integer({ min: 0, max: 3 }) }),
  fc.record({ slot: few, of: few, on: few, isRunning: fc.boolean() }),
  fc.record({ table, removed: fc.oneof(few, taskId) }),
);
type Change = typeof change extends fc.Arbitrary<infer One> ? One : never;

function put<T extends TableName>(harness: ComponentHarness, name: T, object: Tables[T]): void {
  const old = harness.view.get(name, object.id);
  if (old === undefined) harness.create(name, object);
  else harness.patch(name, object.id, { ...object, meta: old.meta });
}

function make(harness: ComponentHarness, one: Change): void {
  if ("nodeId" in one) {
    put(harness, "node", aNode({ id: one.nodeId, status: one.status }));
  } else if ("serviceId" in one) {
    const { replicas, serviceId: id } = one;
    const mode = replicas === 0 ? { global: {} } : { replicated: { replicas } };
    put(harness, "service", aService({ id, spec: { annotations: { name: id }, ...mode } }));
  } else if ("slot" in one) {
    const [id, state] = [one.of + one.slot, one.isRunning ? "RUNNING" : "STARTING"] as const;
    put(harness, "task", aTask({ id, serviceId: one.of, nodeId: one.on, status: { state } }));
  } else if (harness.view.get(one.table, one.removed) !== undefined) {
    harness.remove(one.table, one.removed);
  }
}

/** Without anything that was kept. */
function countAnew({ view }: ComponentHarness): object {
  const all = { by: "all" } as const;
  const tasks = view.find("task", all);
  const counts = countTasks(view.find("service", all), tasks, view.find("node", all));
  const listed = [...counts].map(([serviceId, own]) => ({ serviceId, ...own }));
  return { counts: listed.filter(({ running, wanted }) => running + wanted > 0) };
}

test("incremental counts equal a full recount", async () => {
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 40 }), (changes) => {
      const { counter, harness } = aWorld();
      for (const one of changes) {
        make(harness, one);
        expect(counter.count(harness.view)).toEqual(countAnew(harness));
      }
    }),
    { seed: 20_261_222, numRuns: 200 },
  );
});
