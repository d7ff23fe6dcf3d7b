import type { Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import type { StoreEvent } from "../store/types.ts";
import { batchWaitMsMax, batchWaitMsMin, burstMsMax, burstTasksMin } from "./limits.ts";
import { TaskBurst } from "./task-burst.ts";

const startedAt = 1000;

function make(count: number): readonly StoreEvent[] {
  return Array.from({ length: count }, () => ({
    table: "task",
    kind: "create",
    object: aTask({ nodeId: "", status: { state: "NEW" } }),
  }));
}

function become(count: number, init: Partial<Task>): readonly StoreEvent[] {
  const old = aTask({ nodeId: "", status: { state: "PENDING" } });
  return Array.from({ length: count }, () => ({
    table: "task",
    kind: "update",
    old,
    object: { ...old, ...init },
  }));
}

/** When the rush ends after commits that come 10 ms after each other; undefined if none began. */
function endAfter(...commits: readonly (readonly StoreEvent[])[]): number | undefined {
  const burst = new TaskBurst();
  commits.forEach((events, index) => {
    burst.observe({ index, events }, startedAt + 10 * index);
  });
  return Number.isFinite(burst.endsAt) ? burst.endsAt - startedAt : undefined;
}

test("a few tasks are not a burst", () => {
  expect(endAfter(make(burstTasksMin - 1))).toBeUndefined();
  expect(endAfter(become(burstTasksMin, { nodeId: "node-1" }))).toBeUndefined();
});

test("many tasks are a burst until all are scheduled", () => {
  const placed = become(100, { nodeId: "node-1" });
  expect(endAfter(make(200), placed)).toBe(burstMsMax);
  expect(endAfter(make(200), placed, placed)).toBe(20 + batchWaitMsMax);
});

test("the next batch of a large service belongs to the same burst", () => {
  const placed = become(200, { nodeId: "node-1" });
  expect(endAfter(make(200), placed, make(200))).toBe(burstMsMax);
  expect(endAfter(make(200), placed, make(200), placed)).toBe(30 + batchWaitMsMax);
});

test.each([
  [false, batchWaitMsMin],
  [true, batchWaitMsMax],
])("with all tasks scheduled and more in flight: %s, the burst ends after %i ms", (isMore, ms) => {
  const burst = new TaskBurst();
  burst.observe({ index: 1, events: make(200) }, 0);
  burst.tick(false, 9);
  expect(burst.mayEndAt).toBe(burstMsMax);
  burst.observe({ index: 2, events: become(200, { nodeId: "node-1" }) }, 10);
  burst.tick(false, 10);
  burst.tick(isMore, burst.mayEndAt);
  expect([burst.endsAt, burst.mayEndAt]).toEqual([10 + ms, 10 + ms]);
});

test("terminated or deleted tasks do not count as unscheduled", () => {
  const { status } = aTask({ status: { state: "SHUTDOWN" } });
  const gone = make(100).map((event) => ({ ...event, kind: "remove" }) as StoreEvent);
  expect(endAfter(make(200), become(100, { status }), gone)).toBe(20 + batchWaitMsMax);
});

test("many stopping or deleted tasks are a burst, and each transition extends it", () => {
  const old = aTask({ nodeId: "node-1", desiredState: "RUNNING" });
  const object = aTask({ nodeId: "node-1", desiredState: "REMOVE" });
  const stop = (count: number): readonly StoreEvent[] =>
    Array.from({ length: count }, () => ({ table: "task", kind: "update", old, object }));
  const gone = stop(burstTasksMin).map(() => ({ table: "task", kind: "remove", object }) as const);
  expect(endAfter(stop(burstTasksMin - 1))).toBeUndefined();
  expect(endAfter(stop(burstTasksMin), stop(1))).toBe(batchWaitMsMax);
  expect(endAfter(stop(burstTasksMin), stop(burstTasksMin), gone)).toBe(20 + batchWaitMsMax);
  const burst = new TaskBurst();
  for (const events of [stop(burstTasksMin), make(1), become(1, { nodeId: "node-1" })]) {
    burst.observe({ index: 1, events }, 0);
  }
  expect(burst.mayEndAt, "beside a task of another service").toBe(batchWaitMsMax);
  const endless = Array.from({ length: 200 }, () => gone);
  expect(endAfter(...endless)).toBe(burstMsMax);
});
