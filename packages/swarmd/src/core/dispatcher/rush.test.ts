import type { Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import type { StoreEvent } from "../store/types.ts";
import { batchWaitMsMax, batchWaitMsMin, rushMsMax, rushTasksMin } from "./limits.ts";
import { Rush } from "./rush.ts";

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
  const rush = new Rush();
  commits.forEach((events, index) => {
    rush.observe({ index, events }, startedAt + 10 * index);
  });
  return Number.isFinite(rush.endsAt) ? rush.endsAt - startedAt : undefined;
}

test("few tasks are no rush", () => {
  expect(endAfter(make(rushTasksMin - 1))).toBeUndefined();
  expect(endAfter(become(rushTasksMin, { nodeId: "node-1" }))).toBeUndefined();
});

test("many tasks are, until all of them have their places", () => {
  const placed = become(100, { nodeId: "node-1" });
  expect(endAfter(make(200), placed)).toBe(rushMsMax);
  expect(endAfter(make(200), placed, placed)).toBe(20 + batchWaitMsMax);
});

test("the next step of a large service belongs to the same rush", () => {
  const placed = become(200, { nodeId: "node-1" });
  expect(endAfter(make(200), placed, make(200))).toBe(rushMsMax);
  expect(endAfter(make(200), placed, make(200), placed)).toBe(30 + batchWaitMsMax);
});

test.each([
  [false, batchWaitMsMin],
  [true, batchWaitMsMax],
])("when all have their places and more are written: %s, it ends after %i ms", (isMore, ms) => {
  const rush = new Rush();
  rush.observe({ index: 1, events: make(200) }, 0);
  rush.tick(false, 9);
  expect(rush.mayEndAt).toBe(rushMsMax);
  rush.observe({ index: 2, events: become(200, { nodeId: "node-1" }) }, 10);
  rush.tick(false, 10);
  rush.tick(isMore, rush.mayEndAt);
  expect([rush.endsAt, rush.mayEndAt]).toEqual([10 + ms, 10 + ms]);
});

test("tasks that have ended or are gone wait for no place", () => {
  const { status } = aTask({ status: { state: "SHUTDOWN" } });
  const gone = make(100).map((event) => ({ ...event, kind: "remove" }) as StoreEvent);
  expect(endAfter(make(200), become(100, { status }), gone)).toBe(20 + batchWaitMsMax);
});

test("many tasks that are to stop or are gone are a rush, and each step of them prolongs it", () => {
  const old = aTask({ nodeId: "node-1", desiredState: "RUNNING" });
  const object = aTask({ nodeId: "node-1", desiredState: "REMOVE" });
  const stop = (count: number): readonly StoreEvent[] =>
    Array.from({ length: count }, () => ({ table: "task", kind: "update", old, object }));
  const gone = stop(rushTasksMin).map(() => ({ table: "task", kind: "remove", object }) as const);
  expect(endAfter(stop(rushTasksMin - 1))).toBeUndefined();
  expect(endAfter(stop(rushTasksMin), stop(1))).toBe(batchWaitMsMax);
  expect(endAfter(stop(rushTasksMin), stop(rushTasksMin), gone)).toBe(20 + batchWaitMsMax);
  const rush = new Rush();
  for (const events of [stop(rushTasksMin), make(1), become(1, { nodeId: "node-1" })]) {
    rush.observe({ index: 1, events }, 0);
  }
  expect(rush.mayEndAt, "beside a task of another service").toBe(batchWaitMsMax);
  const endless = Array.from({ length: 200 }, () => gone);
  expect(endAfter(...endless)).toBe(rushMsMax);
});
