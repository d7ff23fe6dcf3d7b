import { expect, test } from "vitest";
import type { DeepPartial, Service, Task } from "../../../packages/proto/gen/types.ts";
import type { StoreEvent } from "../../../packages/swarmd/src/core/store/types.ts";
import {
  aNode,
  aService,
  aTask,
  testEpoch,
} from "../../../packages/swarmd/src/testing/builders.ts";
import { TaskCheck } from "./task-check.ts";

/** A check that has seen the service, two nodes, and task `a` running on one of them. */
function aCheck(service: DeepPartial<Service> = {}) {
  let atMs = 0;
  const check = new TaskCheck(() => atMs);
  const see = (table: "node" | "service" | "task", object: unknown): void =>
    check.sawEvent({ table, kind: "create", object } as StoreEvent);
  const seeTask = (task: DeepPartial<Task>): void =>
    see("task", aTask({ meta: { updatedAt: { seconds: (testEpoch + atMs) / 1000 } }, ...task }));
  see("service", aService(service));
  for (const id of ["node-1", "node-2"]) see("node", aNode({ id }));
  const running = { id: "a", nodeId: "node-1", status: { state: "RUNNING" } } as const;
  seeTask(running);
  const stop = (): void => seeTask({ ...running, desiredState: "SHUTDOWN" });
  const wait = (spanMs: number): void => {
    atMs += spanMs;
  };
  const startOther = () => seeTask({ id: "b" });
  return { see, seeTask, stop, wait, startOther };
}

test("a task started while another runs in its slot is detected", () => {
  expect(aCheck().startOther).toThrow("task b is told to run beside a at service-1 1");
  const { stop, startOther } = aCheck();
  stop();
  expect(startOther).toThrow("task b is told to run beside a at service-1 1");
});

test("a task is not a duplicate if the other has stopped, is lost or fails to stop", () => {
  const stopped = aCheck();
  stopped.seeTask({ id: "a", desiredState: "SHUTDOWN", status: { state: "SHUTDOWN" } });
  expect(stopped.startOther).not.toThrow();
  const lost = aCheck();
  lost.see("node", aNode({ id: "node-1", status: { state: "DOWN" } }));
  expect(lost.startOther).not.toThrow();
  const stubborn = aCheck();
  stubborn.stop();
  stubborn.wait(60_000);
  expect(stubborn.startOther).not.toThrow();
});

test("start-first services may have two tasks per slot, and global ones have one per node", () => {
  expect(aCheck({ spec: { update: { order: "START_FIRST" } } }).startOther).not.toThrow();
  const { seeTask } = aCheck({ spec: { global: {} } });
  expect(() => seeTask({ id: "b", nodeId: "node-2" })).not.toThrow();
  expect(() => seeTask({ id: "c", nodeId: "node-1" })).toThrow("beside a");
});

test("repeated work of a job is detected only within the same run", () => {
  const { seeTask } = aCheck({ id: "job", spec: { replicatedJob: {} } });
  const task = { serviceId: "job", desiredState: "COMPLETE" } as const;
  seeTask({ ...task, id: "b", jobIteration: { index: 1 }, status: { state: "COMPLETE" } });
  expect(() => seeTask({ ...task, id: "c", jobIteration: { index: 2 } })).not.toThrow();
  expect(() => seeTask({ ...task, id: "d", jobIteration: { index: 1 } })).toThrow(
    "task d does again what b has done",
  );
});
