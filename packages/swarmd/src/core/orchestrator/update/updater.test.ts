import type { DeepPartial, Task, UpdateConfig } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import {
  anOrchestratedWorld,
  aStartedWorld,
  type OrchestrationWorld,
} from "../../../testing/orchestration-world.ts";

const second = 1_000;

function aWorldWith(update: DeepPartial<UpdateConfig>, replicas = 3): OrchestrationWorld {
  return aStartedWorld(replicas, { service: { update: { parallelism: 1, ...update } } });
}

function imageOf(task: Task): string {
  return task.spec.container?.image ?? "";
}

/** The images of the wanted tasks, by slot. */
function images(world: OrchestrationWorld): readonly string[] {
  return world.wanted().map(imageOf);
}

const old = "swarmkit-test:latest";

test("all tasks are replaced, and the update completes after the monitor period", () => {
  const world = aWorldWith({ monitor: { seconds: 5 } });
  world.setImage("new:1");
  expect(images(world)).toEqual(["new:1", "new:1", "new:1"]);
  expect(world.service().updateStatus).toMatchObject({
    state: "UPDATING",
    message: "update in progress",
  });
  world.harness.advance(5 * second - 1);
  expect(world.service().updateStatus?.state).toBe("UPDATING");
  world.harness.advance(1);
  expect(world.service().updateStatus).toMatchObject({
    state: "COMPLETED",
    message: "update completed",
    completedAt: { seconds: Math.floor(world.harness.now / second) },
  });
});

test("without an update config, slots are updated one at a time, stop-first", () => {
  const world = aStartedWorld(3);
  world.workers.conductOf = (task) => (imageOf(task) === old ? "never-stops" : "runs");
  world.setImage("new:1");
  expect(world.summary()).toEqual([
    "1 SHUTDOWN/RUNNING",
    "1 READY/READY",
    "2 RUNNING/RUNNING",
    "3 RUNNING/RUNNING",
  ]);
  world.report(world.tasks()[0]?.id ?? "", "SHUTDOWN");
  expect(images(world)).toEqual(["new:1", "new:1", old]);
});

test("parallelism 0 replaces all at once", () => {
  const world = aWorldWith({ parallelism: 0 });
  world.workers.conductOf = () => "never-stops";
  world.setImage("new:1");
  expect(images(world)).toEqual(["new:1", "new:1", "new:1"]);
});

test("parallelism 2 works on two slots", () => {
  const world = aWorldWith({ parallelism: 2 }, 4);
  world.workers.conductOf = () => "never-stops";
  world.setImage("new:1");
  expect(images(world)).toEqual(["new:1", "new:1", old, old]);
});

test("each worker pauses for the delay between two slots", () => {
  const world = aWorldWith({ parallelism: 1, delay: { seconds: 10 } });
  world.setImage("new:1");
  expect(images(world)).toEqual(["new:1", old, old]);
  world.harness.advance(10 * second - 1);
  expect(images(world)).toEqual(["new:1", old, old]);
  world.harness.advance(1);
  expect(images(world)).toEqual(["new:1", "new:1", old]);
});

test("a delay longer than the monitor period extends that period to the delay plus a second", () => {
  const world = aWorldWith({ delay: { seconds: 10 }, monitor: { seconds: 1 } }, 1);
  world.setImage("new:1");
  world.harness.advance(21 * second - 1);
  expect(world.service().updateStatus?.state).toBe("UPDATING");
  world.harness.advance(1);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("start-first keeps the old task until the new one runs", () => {
  const world = aWorldWith({ order: "START_FIRST" }, 1);
  world.workers.conductOf = () => "never-starts";
  world.setImage("new:1");
  expect(world.summary()).toEqual(["1 RUNNING/RUNNING", "1 RUNNING/READY"]);
  world.report(world.tasks()[1]?.id ?? "", "RUNNING");
  expect(world.summary()).toEqual(["1 SHUTDOWN/SHUTDOWN", "1 RUNNING/RUNNING"]);
});

test("the wait for an old task to stop times out after a minute", () => {
  const world = aWorldWith({}, 1);
  world.workers.conductOf = () => "never-stops";
  world.setImage("new:1");
  world.harness.advance(60 * second - 1);
  expect(world.summary()).toEqual(["1 SHUTDOWN/RUNNING", "1 READY/READY"]);
  world.harness.advance(1);
  expect(world.summary()).toEqual(["1 SHUTDOWN/RUNNING", "1 RUNNING/RUNNING"]);
});

test("a task whose node meets the new constraints is left alone", () => {
  const world = aWorldWith({}, 1);
  const [before] = world.tasks();
  const constraints = [`node.id==${before?.nodeId}`];
  world.updateSpec((spec) => ({ task: { ...spec.task, placement: { constraints } } }));
  expect(world.tasks()).toEqual([before]);
  world.updateSpec((spec) => ({
    task: { ...spec.task, placement: { constraints: ["node.id==node-3"] } },
  }));
  expect(world.wanted()).toMatchObject([{ nodeId: "node-3" }]);
});

test("a new spec cancels the running update, and takes over its tasks", () => {
  const world = aWorldWith({ parallelism: 1 });
  world.workers.conductOf = () => "never-starts";
  world.setImage("bad:1");
  expect(images(world)).toEqual(["bad:1", old, old]);
  world.workers.conductOf = () => "runs";
  world.setImage("new:1");
  expect(images(world)).toEqual(["new:1", "new:1", "new:1"]);
  world.harness.advance(60 * second);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("resubmitting the same spec does not affect the running update", () => {
  const world = aWorldWith({ delay: { seconds: 10 } });
  world.setImage("new:1");
  world.setImage("new:1");
  expect(images(world)).toEqual(["new:1", old, old]);
  expect(world.service().updateStatus?.state).toBe("UPDATING");
});

test("a service can be scaled in the middle of an update", () => {
  const world = aWorldWith({ delay: { seconds: 10 } });
  world.setImage("new:1");
  world.scale(5);
  world.harness.advance(60 * second);
  expect(images(world)).toEqual(["new:1", "new:1", "new:1", "new:1", "new:1"]);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("an update waits for a new task that is rescheduled before it runs", () => {
  const world = aWorldWith({ parallelism: 1 });
  world.workers.conductOf = (task) => (imageOf(task) === "new:1" ? "never-starts" : "runs");
  world.setImage("new:1");
  const [first] = world.wanted();
  world.setNode(first?.nodeId ?? "", { availability: "DRAIN" });
  const moved = world.wanted().find((task) => task.slot === 1);
  expect(moved?.id).not.toBe(first?.id);
  // The other slots are not taken up before the moved task runs.
  expect(world.wanted().filter((task) => task.slot !== 1 && task.desiredState === "READY")).toEqual(
    [],
  );
  world.workers.conductOf = () => "runs";
  world.report(moved?.id ?? "", "RUNNING");
  expect(images(world)).toEqual(["new:1", "new:1", "new:1"]);
});

test("a new leader resumes an update", () => {
  const world = aWorldWith({ delay: { seconds: 10 } });
  world.setImage("new:1");
  const leader = anOrchestratedWorld({ idPrefix: "u" });
  leader.harness.create("service", world.service());
  leader.harness.create("task", ...world.tasks());
  leader.harness.start();
  leader.harness.advance(60 * second);
  expect(images(leader)).toEqual(["new:1", "new:1", "new:1"]);
  expect(leader.service().updateStatus?.state).toBe("COMPLETED");
});

test("a new leader waits for a slot whose new task is not running yet, even the last slot", () => {
  const world = aWorldWith({}, 2);
  const isNew = (task: Task): boolean => imageOf(task) === "new:1";
  world.workers.conductOf = (task) => (isNew(task) ? "never-starts" : "runs");
  world.setImage("new:1");
  for (const expected of [
    ["new:1", old],
    ["new:1", "new:1"],
  ]) {
    const leader = anOrchestratedWorld({ idPrefix: expected.join() });
    leader.workers.conductOf = world.workers.conductOf;
    leader.harness.create("service", world.service());
    leader.harness.create("task", ...world.tasks());
    leader.harness.start();
    leader.harness.advance(60 * second);
    expect(images(leader)).toEqual(expected);
    expect(leader.service().updateStatus?.state).toBe("UPDATING");
    const waiting = world.wanted().find((task) => isNew(task) && task.status.state !== "RUNNING");
    world.report(waiting?.id ?? "", "RUNNING");
  }
});

test("removing a service during an update stops all its tasks", () => {
  const world = aWorldWith({ delay: { seconds: 10 } });
  world.setImage("new:1");
  world.harness.remove("service", "service-1");
  world.harness.advance(60 * second);
  expect(world.wanted()).toEqual([]);
});

test("start-first does not wait for tasks that an earlier update is still stopping", () => {
  const world = aWorldWith({ order: "START_FIRST" }, 1);
  world.workers.conductOf = () => "never-stops";
  world.setImage("new:1");
  world.setImage("new:2");
  expect(world.summary()).toEqual([
    "1 SHUTDOWN/RUNNING",
    "1 SHUTDOWN/RUNNING",
    "1 RUNNING/RUNNING",
  ]);
});

test("stop-first waits for tasks that an earlier update is still stopping", () => {
  const world = aWorldWith({}, 1);
  world.workers.conductOf = (task) => (imageOf(task) === old ? "never-stops" : "runs");
  world.setImage("new:1");
  world.setImage("new:2");
  expect(world.wanted()).toMatchObject([{ desiredState: "READY" }]);
  world.report(world.tasks()[0]?.id ?? "", "SHUTDOWN");
  expect(world.wanted()).toMatchObject([{ desiredState: "RUNNING" }]);
  expect(images(world)).toEqual(["new:2"]);
});

test.each([
  ["PAUSE", "PAUSED", [old]],
  ["CONTINUE", "UPDATING", [old, "new:1"]],
] as const)(
  "the failure of a task that refills a slot vacated by the update counts against it: %s",
  (failureAction, state, left) => {
    const service = { update: { parallelism: 1, failureAction } };
    const world = aStartedWorld(2, { service, isWithoutWorkers: true });
    const place = (task: Task | undefined): string => {
      world.harness.patch("task", task?.id ?? "", {
        nodeId: "node-1",
        status: aTask({ status: { state: "ASSIGNED" } }).status,
      });
      return task?.id ?? "";
    };
    for (const task of world.tasks()) world.report(place(task), "RUNNING");
    world.updateSpec(({ task }) => ({
      replicated: { replicas: 3 },
      task: { ...task, container: { image: "new:1" } },
    }));
    const { status } = aTask({ status: { state: "PENDING", err: "no suitable node" } });
    world.harness.patch("task", world.tasks()[1]?.id ?? "", { status });
    world.report(world.tasks()[0]?.id ?? "", "SHUTDOWN");
    world.report(place(world.tasks().at(-1)), "FAILED");
    expect(world.service().updateStatus?.state).toBe(state);
    expect(
      world
        .wanted()
        .filter(({ slot }) => slot === 2)
        .map(({ spec }) => spec.container?.image),
    ).toEqual(left);
  },
);
