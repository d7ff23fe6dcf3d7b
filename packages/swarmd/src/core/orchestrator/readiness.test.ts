// How the leader treats tasks that keep running while they are unhealthy.
import { countOwn } from "@swarmkit/spec";
import { recoveredMessage, unhealthyMessage } from "@swarmkit/spec/health";
import { featureLabel } from "@swarmkit/spec/policies";
import { explainTask, toSlotState } from "@swarmkit/spec/problems";
import { dependenciesLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { ReleaseWorld } from "../../testing/release-world.ts";
import { observe } from "../autoscale/observe.ts";
import { toTimestamp } from "../lib/time.ts";

const minute = 60_000;

/** Three replicas on three nodes, which are updated ten seconds apart. */
function start(update = {}, policies = {}): ReleaseWorld {
  const world = new ReleaseWorld();
  for (const id of [1, 2, 3]) world.describe(`node-${id}`, { [featureLabel("readiness")]: "true" });
  world.create(
    3,
    { "health-action": "unroute", ...policies },
    { update: { parallelism: 1, delay: { seconds: 10 }, ...update } },
  );
  world.harness.advance(minute);
  return world;
}

function report({ harness }: ReleaseWorld, taskId: string, message: string): void {
  const err = message === unhealthyMessage ? "unhealthy container: no database" : "";
  const timestamp = toTimestamp(harness.now);
  const { status } = harness.get("task", taskId);
  harness.patch("task", taskId, {
    status: { ...status, state: "RUNNING", message, err, timestamp, appliedAt: timestamp },
  });
}

function fail(world: ReleaseWorld, ...slots: readonly number[]): void {
  for (const slot of slots) report(world, world.taskOf(slot).id, unhealthyMessage);
}

function recover(world: ReleaseWorld, slot: number): void {
  report(world, world.taskOf(slot).id, recoveredMessage);
}

test("an unrouted task is kept, and is shown as unavailable until it recovers", () => {
  const world = start();
  const look = () => {
    const [service, task, nowMs] = [world.service(), world.taskOf(2), world.harness.now];
    const nodes = world.harness.view.find("node", { by: "all" });
    const byId = new Map(nodes.map((node) => [node.id, node]));
    const usage = { byTask: new Map(), explain: () => undefined };
    return [
      countOwn(service, world.tasks(), (id) => byId.get(id)).running,
      toSlotState([task], { service, nodes: byId, nowMs })?.counts.failing,
      explainTask(task, { service, nodes, tasks: [task], siblings: [task], nowMs }).reasons[0]?.why,
      observe(world.harness.view, service, usage, nowMs).warmingCount,
    ];
  };
  fail(world, 2);
  world.harness.advance(60 * minute);
  expect(look()).toEqual([2, 1, "unhealthy container: no database", 1]);
  recover(world, 2);
  expect(look()).toEqual([3, undefined, undefined, 0]);
  expect(world.tasks()).toHaveLength(3);
});

test.each([
  ["PAUSE", "PAUSED", "2 1 1"],
  ["ROLLBACK", "ROLLBACK_COMPLETED", "1 1 1"],
  ["CONTINUE", "COMPLETED", "2 2 2"],
])(
  "a new task that is unrouted triggers the failure action %s",
  (failureAction, state, versions) => {
    const world = start({ failureAction });
    world.setImage("web:2");
    fail(world, 1);
    world.harness.advance(minute);
    expect([world.service().updateStatus?.state, world.versions()]).toEqual([state, versions]);
  },
);

test("a task that flaps and then exits is one failure", () => {
  const world = start({ maxFailureRatio: 0.4 });
  world.setImage("web:2");
  for (const change of [fail, recover, fail]) change(world, 1);
  world.report(world.taskOf(1).id, "FAILED");
  world.harness.advance(minute);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test.each(["STOP_FIRST", "START_FIRST"])(
  "a %s update replaces tasks that are all unrouted",
  (order) => {
    const world = start({ order });
    fail(world, 1, 2, 3);
    world.setImage("web:2");
    world.changeLeader();
    world.harness.advance(minute);
    expect([world.service().updateStatus?.state, world.versions()]).toEqual(["COMPLETED", "2 2 2"]);
  },
);

test("an update and a scale-down take unrouted tasks first", () => {
  const world = start();
  fail(world, 2);
  world.setImage("web:2");
  expect(world.versions()).toBe("1 2 1");
  fail(world, 3);
  world.harness.advance(11_000);
  expect(world.versions()).toBe("1 2 2");
  world.harness.advance(minute);
  fail(world, 1);
  world.scale(2);
  expect(world.wanted().map(({ slot }) => slot)).toEqual([2, 3]);
});

test("a start-first update keeps the old task until the new one is healthy", () => {
  const world = start({ order: "START_FIRST" });
  world.workers.conductOf = () => "never-starts";
  world.setImage("web:2");
  const id = world.wanted().find(({ status }) => status.state !== "RUNNING")?.id ?? "";
  report(world, id, unhealthyMessage);
  world.harness.advance(minute);
  expect([world.service().updateStatus?.state, world.wanted().length]).toEqual(["PAUSED", 4]);
  report(world, id, recoveredMessage);
  world.harness.advance(minute);
  expect(world.versions()).toBe("2 1 1");
});

test("a canary is promoted only after it has been healthy for the whole period", () => {
  const world = start({}, { "update-canary": "1", "update-promote-after": "5m" });
  fail(world, 3);
  world.setImage("web:2");
  world.harness.advance(minute);
  fail(world, 3);
  world.harness.advance(10 * minute);
  expect(() => world.request("promote")).toThrow("has a canary that is unhealthy");
  recover(world, 3);
  world.harness.advance(4 * minute);
  expect(world.versions()).toBe("1 1 2");
  world.harness.advance(2 * minute);
  expect(world.versions()).toBe("2 2 2");
});

test("an unrouted task uses up a drain's budget, but can itself be drained", () => {
  const world = start();
  const [first, second] = [world.taskOf(1), world.taskOf(2)];
  fail(world, 2);
  world.drain(first.nodeId);
  world.harness.advance(minute);
  expect(world.taskOf(1).id).toBe(first.id);
  world.drain(second.nodeId);
  world.harness.advance(minute);
  expect(new Set(world.wanted().map(({ nodeId }) => nodeId)).size).toBe(1);
});

test("a service that needs a healthy dependency waits for a recovery", () => {
  const world = start();
  fail(world, 1, 2, 3);
  const annotations = { name: "client", labels: { [dependenciesLabel]: "web=healthy" } };
  world.createService({ id: "client", spec: { annotations, replicated: { replicas: 1 } } });
  world.harness.advance(minute);
  expect(world.tasks("client")[0]?.status.err).toContain("0 of 3 tasks are healthy");
  recover(world, 1);
  expect(world.tasks("client")[0]?.status.state).toBe("RUNNING");
});
