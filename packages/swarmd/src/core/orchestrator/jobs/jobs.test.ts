import type { DeepPartial, Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aNode, aService } from "../../../testing/builders.ts";
import {
  anOrchestratedWorld as aWorld,
  aWorldWithService,
  type OrchestrationWorld,
} from "../../../testing/orchestration-world.ts";

const second = 1_000;

function aJob(
  replicatedJob: { readonly maxConcurrent: number; readonly totalCompletions: number },
  task: DeepPartial<TaskSpec> = {},
): OrchestrationWorld {
  return aWorldWithService({ replicatedJob, task });
}

function complete(world: OrchestrationWorld, position = 0): void {
  const running = world.wanted().filter(({ status }) => status.state === "RUNNING");
  world.report(running[position]?.id ?? "", "COMPLETE");
}

function slots(world: OrchestrationWorld): readonly number[] {
  return world.wanted().map(({ slot }) => slot);
}

test("a replicated job runs up to its concurrency limit, in slots from 0, until all complete", () => {
  const world = aJob({ maxConcurrent: 2, totalCompletions: 5 });
  expect(world.summary()).toEqual(["0 COMPLETE/RUNNING", "1 COMPLETE/RUNNING"]);
  complete(world, 1);
  expect(world.summary()).toEqual([
    "0 COMPLETE/RUNNING",
    "1 COMPLETE/COMPLETE",
    "2 COMPLETE/RUNNING",
  ]);
  for (let count = 0; count < 4; count += 1) complete(world);
  world.harness.advance(600 * second);
  expect(world.summary()).toEqual([0, 1, 2, 3, 4].map((slot) => `${slot} COMPLETE/COMPLETE`));
});

test("running tasks never exceed the remaining completions", () => {
  expect(slots(aJob({ maxConcurrent: 7, totalCompletions: 2 }))).toEqual([0, 1]);
});

test("an updated job reruns, and the tasks of its previous run are removed", () => {
  const world = aJob({ maxConcurrent: 2, totalCompletions: 2 });
  complete(world);
  world.updateSpec(() => ({}));
  expect(world.summary()).toEqual([
    "0 REMOVE/COMPLETE",
    "0 COMPLETE/RUNNING",
    "1 REMOVE/SHUTDOWN",
    "1 COMPLETE/RUNNING",
  ]);
  expect(world.wanted().map(({ jobIteration }) => jobIteration?.index)).toEqual([1, 1]);
});

test("a task of the last run that is still stopping is waited for", () => {
  const world = aJob({ maxConcurrent: 1, totalCompletions: 1 });
  world.workers.conductOf = () => "never-stops";
  world.updateSpec(() => ({}));
  expect(world.summary()).toEqual(["0 REMOVE/RUNNING", "0 READY/READY"]);
  world.report(world.tasks()[0]?.id ?? "", "SHUTDOWN");
  expect(world.summary()).toEqual(["0 REMOVE/SHUTDOWN", "0 COMPLETE/RUNNING"]);
});

test.each(["ANY", "ON_FAILURE"] as const)(
  "a failed task is retried in its slot, with restart condition %s",
  (condition) => {
    const restart = { condition, delay: { seconds: 5 } };
    const world = aJob({ maxConcurrent: 1, totalCompletions: 2 }, { restart });
    world.report(world.tasks()[0]?.id ?? "", "FAILED");
    expect(world.summary()).toEqual(["0 SHUTDOWN/FAILED", "0 READY/READY"]);
    world.harness.advance(5 * second);
    complete(world);
    expect(world.summary()).toEqual([
      "0 SHUTDOWN/FAILED",
      "0 COMPLETE/COMPLETE",
      "1 COMPLETE/RUNNING",
    ]);
  },
);

test("a slot that is never restarted stays failed, and the other slots continue", () => {
  const world = aJob({ maxConcurrent: 1, totalCompletions: 3 }, { restart: { condition: "NONE" } });
  world.report(world.tasks()[0]?.id ?? "", "FAILED");
  complete(world);
  complete(world);
  expect(world.summary()).toEqual([
    "0 SHUTDOWN/FAILED",
    "1 COMPLETE/COMPLETE",
    "2 COMPLETE/COMPLETE",
  ]);
});

test("restart attempts are limited per slot and run", () => {
  const restart = { condition: "ON_FAILURE", delay: { seconds: 0 }, maxAttempts: 1 } as const;
  const world = aJob({ maxConcurrent: 1, totalCompletions: 1 }, { restart });
  const fail = () => world.report(world.wanted()[0]?.id ?? "", "FAILED");
  fail();
  fail();
  expect(world.summary()).toEqual(["0 SHUTDOWN/FAILED", "0 SHUTDOWN/FAILED"]);
  world.updateSpec(() => ({}));
  fail();
  expect(world.wanted()).toHaveLength(1);
});

test("a task that completes on a down node shuts down its replacement", () => {
  const world = aJob({ maxConcurrent: 1, totalCompletions: 1 });
  const [first] = world.tasks();
  world.setNode(first?.nodeId ?? "", { state: "DOWN" });
  expect(world.summary()).toEqual(["0 SHUTDOWN/RUNNING", "0 COMPLETE/RUNNING"]);
  world.report(first?.id ?? "", "COMPLETE");
  world.harness.advance(600 * second);
  expect(world.summary()).toEqual(["0 SHUTDOWN/COMPLETE", "0 SHUTDOWN/SHUTDOWN"]);
});

test("deleting a job stops all its tasks, and other jobs continue", () => {
  const world = aJob({ maxConcurrent: 1, totalCompletions: 2 });
  const spec: DeepPartial<ServiceSpec> = {
    annotations: { name: "two" },
    replicatedJob: { maxConcurrent: 1, totalCompletions: 1 },
  };
  world.createService({ id: "service-2", spec });
  world.harness.remove("service", "service-1");
  expect(world.wanted()).toEqual([]);
  expect(world.wanted("service-2")).toHaveLength(1);
});

test("a global job runs once on every node, including nodes that join later", () => {
  const world = aWorldWithService({ globalJob: {} });
  world.workers.conductOf = () => "completes";
  world.setNode("node-3", { availability: "PAUSE" });
  world.harness.create("node", aNode({ id: "node-4", spec: { availability: "PAUSE" } }));
  for (const task of world.wanted()) world.report(task.id, "COMPLETE");
  world.harness.create("node", aNode({ id: "node-5" }));
  const done = (nodeId: string) => `${nodeId} COMPLETE/COMPLETE`;
  expect(world.places()).toEqual(["node-1", "node-2", "node-3", "node-5"].map(done));
  world.setNode("node-4", { availability: "ACTIVE" });
  world.setNode("node-1", { availability: "DRAIN" });
  world.setNode("node-1", { availability: "ACTIVE" });
  world.harness.advance(600 * second);
  expect(world.places()).toEqual(["node-1", "node-2", "node-3", "node-4", "node-5"].map(done));
});

test("a global job's task on a node that is drained runs again when the node is back", () => {
  const world = aWorldWithService({ globalJob: {} });
  world.setNode("node-1", { availability: "DRAIN" });
  world.harness.advance(600 * second);
  expect(world.places()[0]).toBe("node-1 SHUTDOWN/SHUTDOWN");
  expect(world.wanted()).toHaveLength(2);
  world.setNode("node-1", { availability: "ACTIVE" });
  expect(world.places().slice(0, 2)).toEqual([
    "node-1 SHUTDOWN/SHUTDOWN",
    "node-1 COMPLETE/RUNNING",
  ]);
});

test("a global job's attempts are limited on each node", () => {
  const restart = { condition: "ANY", delay: { seconds: 0 }, maxAttempts: 1 } as const;
  const world = aWorldWithService({ globalJob: {}, task: { restart } }, { nodes: 1 });
  for (let count = 0; count < 5; count += 1) world.report(world.wanted()[0]?.id ?? "", "FAILED");
  expect(world.places()).toEqual(["node-1 SHUTDOWN/FAILED", "node-1 SHUTDOWN/FAILED"]);
});

test("a new leader resumes a job", () => {
  const world = aJob({ maxConcurrent: 2, totalCompletions: 4 });
  complete(world);
  complete(world);
  const leader = aWorld({ idPrefix: "u" });
  leader.harness.create("service", world.service());
  leader.harness.create("task", ...world.tasks());
  leader.harness.start();
  expect(slots(leader)).toEqual([0, 1, 2, 3]);
  complete(leader);
  complete(leader);
  leader.harness.advance(600 * second);
  expect(leader.summary()).toEqual([0, 1, 2, 3].map((slot) => `${slot} COMPLETE/COMPLETE`));
});

test("a job without a status does not block other jobs under a new leader", () => {
  const world = aWorld();
  const replicatedJob = { maxConcurrent: 1, totalCompletions: 1 };
  const [odd, other] = ["a", "b"].map((id) =>
    aService({ id, spec: { annotations: { name: id }, replicatedJob } }),
  ) as [Service, Service];
  world.harness.create("service", { ...odd, jobStatus: undefined }, other);
  world.harness.start();
  expect(world.summary("b")).toEqual(["0 COMPLETE/RUNNING"]);
});

test("a replacement does not start after its predecessor completed, even before that event arrives", () => {
  const world = aJob({ maxConcurrent: 1, totalCompletions: 1 });
  world.workers.conductOf = () => "never-stops";
  const [first] = world.tasks();
  world.setNode(first?.nodeId ?? "", { availability: "DRAIN" });
  world.harness.advance(600 * second);
  expect(world.summary()).toEqual(["0 SHUTDOWN/RUNNING", "0 READY/READY"]);
  world.harness.advance(60 * second - 1);
  world.reportUnheard(first?.id ?? "", "COMPLETE");
  world.harness.advance(1);
  expect(world.tasks().map(({ desiredState }) => desiredState)).toEqual(["SHUTDOWN", "SHUTDOWN"]);
  const told = world.harness.commits
    .flatMap(({ events }) => events)
    .flatMap((event) => (event.table === "task" ? [event.object] : []))
    .filter(({ id, desiredState }) => id !== first?.id && desiredState === "COMPLETE");
  expect(told).toEqual([]);
});

test("the next tasks of a very large job are created in a delayed batch", () => {
  const world = aJob({ maxConcurrent: 3, totalCompletions: 5_000 });
  complete(world);
  complete(world);
  expect(slots(world)).toEqual([0, 1, 2]);
  world.harness.advance(100);
  expect(slots(world)).toEqual([0, 1, 2, 3, 4]);
});
