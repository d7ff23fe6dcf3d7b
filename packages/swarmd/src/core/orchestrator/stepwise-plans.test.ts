import type { Task } from "@swarmkit/proto/types";
import { beforeEach, expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { countingIds } from "../../testing/orchestration-world.ts";
import { planReplicated } from "./replicated/plan-replicated.ts";
import { RestartSupervisor } from "./restart/restart-supervisor.ts";
import { StepwisePlans, stepInstancesMax, stepWaitMsMax } from "./stepwise-plans.ts";
import { addTaskAsItIs } from "./writes.ts";

let harness: ComponentHarness;
let plans: StepwisePlans;

beforeEach(() => {
  const newTaskId = countingIds("task");
  harness = new ComponentHarness([]);
  const restarts = new RestartSupervisor({ newTaskId });
  plans = new StepwisePlans({ newTaskId, restarts, addTask: addTaskAsItIs });
});

test("a short plan is applied immediately", () => {
  begin(3);
  expect(tasks()).toHaveLength(3);
  expect(plans.isOpen("s")).toBe(false);
  expect(plans.nextDeadline()).toBeUndefined();
});

test("a long plan continues when the last task of each step is committed", () => {
  begin(2 * stepInstancesMax + 1);
  expect(tasks()).toHaveLength(stepInstancesMax);
  expect(plans.nextDeadline()).toBe(harness.now + stepWaitMsMax);
  observe(tasks()[0]);
  expect(tick(), "another task says nothing").toEqual([]);
  expect(tasks()).toHaveLength(stepInstancesMax);
  observe(tasks().at(-1));
  expect(tick()).toEqual([]);
  expect(tasks()).toHaveLength(2 * stepInstancesMax);
  observe(tasks().at(-1));
  expect(tick()).toEqual([]);
  expect(tasks()).toHaveLength(2 * stepInstancesMax + 1);
  expect(plans.isOpen("s")).toBe(false);
});

test("a step that is never committed delays the next one only until a timeout", () => {
  begin(stepInstancesMax + 1);
  expect(tick(stepWaitMsMax - 1)).toEqual([]);
  expect(plans.isOpen("s")).toBe(true);
  expect(tick(stepWaitMsMax)).toEqual([]);
  expect(tasks()).toHaveLength(stepInstancesMax + 1);
});

test("a changed service is replanned, and the old plan is dropped", () => {
  begin(stepInstancesMax + 1);
  harness.patch("service", "s", { pendingDelete: true });
  expect(tick(stepWaitMsMax)).toEqual(["s"]);
  expect(tasks()).toHaveLength(stepInstancesMax);
});

test("events during a long plan trigger replanning after it", () => {
  begin(2 * stepInstancesMax + 1);
  plans.replan("s", harness.now);
  expect(tick(stepWaitMsMax)).toEqual([]);
  expect(tick(2 * stepWaitMsMax)).toEqual(["s"]);
  expect(tasks()).toHaveLength(2 * stepInstancesMax + 1);
});

test("without an active plan, a service is replanned at the earliest requested time", () => {
  plans.replan("s", harness.now + 5);
  plans.replan("s", harness.now + 9);
  expect(tick(4)).toEqual([]);
  expect(tick(5)).toEqual(["s"]);
  expect(tick(9)).toEqual([]);
});

/** Makes the service with so many replicas, and begins with its tasks. */
function begin(replicas: number): void {
  harness.create("service", aService({ id: "s", spec: { replicated: { replicas } } }));
  harness.batch((store) => {
    const service = harness.get("service", "s");
    const plan = planReplicated(store, service, (slot) => slot, 0);
    plans.begin("s", { service, plan }, store, harness.now);
  });
}

function observe(task: Task | undefined): void {
  if (task !== undefined) plans.observe(task, harness.now);
}

function tick(laterMs = 0): readonly string[] {
  let toReplan: readonly string[] = [];
  harness.batch((store) => {
    toReplan = plans.tick(store, harness.now + laterMs);
  });
  return toReplan;
}

/** In the order in which they were made. */
function tasks(): readonly Task[] {
  return harness.latest.find("task", { by: "all" });
}
