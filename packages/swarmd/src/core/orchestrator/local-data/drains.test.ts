import { unhealthyMessage } from "@swarmkit/spec/health";
import { moveRecords, newMove } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { StatefulWorld, toPolicyLabels } from "../../../testing/stateful-world.ts";
import { toTimestamp } from "../../lib/time.ts";
import { findRecord, putRecord } from "../../records/records.ts";
import { moveNextVolumes } from "./drain-volumes.ts";

const second = 1000;
const minute = 60 * second;
const startFirst = { update: { order: "START_FIRST", parallelism: 1 } } as const;
const countOn = (world: StatefulWorld, nodeId: string, serviceId?: string) =>
  world.wanted(serviceId).filter((task) => task.nodeId === nodeId).length;

test("a start-first task keeps running until its replacement runs", () => {
  const world = new StatefulWorld(2);
  world.deploy(1, startFirst);
  world.workers.conductOf = () => "never-starts";
  world.drain("node-1");
  expect(world.live()).toEqual(["1 node-1 RUNNING/RUNNING", "1 node-2 RUNNING/READY"]);
  world.changeLeader();
  expect(world.live()).toHaveLength(2);
  world.report(world.tasks()[1]?.id ?? "", "RUNNING");
  expect(world.live()).toEqual(["1 node-2 RUNNING/RUNNING"]);
  expect(world.service().updateStatus).toBeUndefined();
});

test("a replacement that fails is retried after the restart delay, and the old task stays", () => {
  const world = new StatefulWorld(2);
  world.deploy(1, startFirst);
  world.workers.conductOf = ({ nodeId }) => (nodeId === "node-2" ? "fails" : "runs");
  world.drain("node-1");
  world.harness.advance(minute);
  world.scale(1);
  expect(world.live()).toEqual(["1 node-1 RUNNING/RUNNING", "1 node-2 READY/READY"]);
});

test.each([
  { policies: {}, left: [3, 2, 1, 0] },
  { policies: { "max-unavailable": "3" }, left: [1, 0, 0, 0] },
  { policies: { "max-unavailable": "25%" }, left: [2, 0, 0, 0] },
])("with $policies, each monitor period leaves $left tasks", ({ policies, left }) => {
  const world = new StatefulWorld(2);
  world.deploy(8, { policies });
  world.drain("node-1");
  const seen = left.map(() => {
    const count = countOn(world, "node-1");
    world.harness.advance(5 * second);
    return count;
  });
  expect(seen).toEqual(left);
});

test("a task that was dated by a clock far ahead does not hold back a drain", () => {
  const world = new StatefulWorld(2);
  world.deploy(4);
  world.drain("node-1");
  const appliedAt = toTimestamp(world.harness.now + 120 * minute);
  for (const { id, status } of world.wanted())
    world.harness.patch("task", id, { status: { ...status, appliedAt } });
  world.changeLeader();
  world.harness.advance(10 * second);
  expect(countOn(world, "node-1")).toBe(0);
});

test("several nodes share a service's budget, until the deadline", () => {
  const world = new StatefulWorld(3);
  world.deploy(3, { task: { placement: { maxReplicas: 1 } } });
  world.drain("node-1");
  world.drain("node-2", { "drain-deadline": "2m" });
  world.harness.advance(minute);
  world.changeLeader();
  world.harness.advance(minute - 1);
  expect([countOn(world, "node-1"), countOn(world, "node-2")]).toEqual([0, 1]);
  world.harness.advance(1);
  expect(countOn(world, "node-2")).toBe(0);
});

test("activating the node withdraws a replacement that has found no node", () => {
  const world = new StatefulWorld(1);
  world.deploy(1, { ...startFirst, task: { placement: { maxReplicas: 1 } } });
  world.drain("node-1");
  expect(world.live()).toEqual(["1 node-1 RUNNING/RUNNING", "1 - RUNNING/PENDING"]);
  world.setNode("node-1", { availability: "ACTIVE" });
  world.harness.advance(second);
  expect(world.live()).toEqual(["1 node-1 RUNNING/RUNNING"]);
});

test("the end of a drain keeps the replacement of an outdated task, which an update relies on", () => {
  const world = new StatefulWorld(1);
  world.deploy(1, startFirst);
  world.drain("node-1");
  const [old, replacement] = world.tasks();
  const spec = { ...old.spec, forceUpdate: 9 };
  world.harness.patch("task", old.id, { spec, specVersion: undefined });
  world.setNode("node-1", { availability: "PAUSE" });
  world.harness.advance(second);
  expect(world.wanted().map(({ id }) => id)).toEqual([old.id, replacement.id]);
});

test("a job may finish, and global tasks stop after it", () => {
  const world = new StatefulWorld(1);
  const job = { replicatedJob: { maxConcurrent: 1, totalCompletions: 1 } };
  world.createService({ id: "job", spec: { annotations: { name: "job" }, ...job } });
  world.createService({ id: "all", spec: { annotations: { name: "all" }, global: {} } });
  world.drain("node-1");
  world.harness.advance(minute);
  expect([world.summary("job"), world.summary("all")]).toEqual([
    ["0 COMPLETE/RUNNING"],
    ["0 RUNNING/RUNNING"],
  ]);
  world.report(world.tasks("job")[0]?.id ?? "", "COMPLETE");
  expect(world.summary("all")).toEqual(["0 SHUTDOWN/SHUTDOWN"]);
  expect(world.harness.view.count("resource")).toBe(0);
});

test.each([
  { period: "2m", after: ["1 node-1 SHUTDOWN/RUNNING", "1 node-2 RUNNING/RUNNING"] },
  { period: "never", after: ["1 node-1 RUNNING/RUNNING"] },
])("with replace-after=$period, a lost task keeps its slot at first", ({ period, after }) => {
  const world = new StatefulWorld(2);
  world.deploy(1, { policies: { "replace-after": period } });
  world.setNode("node-1", { state: "DOWN" });
  world.harness.advance(minute);
  world.changeLeader();
  world.harness.advance(minute - 1);
  expect(world.live()).toEqual(["1 node-1 RUNNING/RUNNING"]);
  world.harness.advance(1);
  expect(world.live()).toEqual(after);
});

test("with replace-after=never, even an update waits until the lost node is removed", () => {
  const world = new StatefulWorld(2);
  world.deploy(1, { policies: { "replace-after": "never" } });
  world.setNode("node-1", { state: "DOWN" });
  world.force();
  world.harness.advance(30 * minute);
  expect(world.live()).toEqual(["1 node-1 SHUTDOWN/RUNNING", "1 node-2 READY/READY"]);
  world.harness.remove("node", "node-1");
  expect(world.live().at(-1)).toBe("1 node-2 RUNNING/RUNNING");
});

test("a replacement waits for the whole of a long stop grace period", () => {
  const world = new StatefulWorld(1);
  world.deploy(1, { task: { container: { stopGracePeriod: { seconds: 90, nanos: 0 } } } });
  world.workers.conductOf = () => "never-stops";
  world.force();
  world.harness.advance(100 * second);
  expect(world.live()).toEqual(["1 node-1 SHUTDOWN/RUNNING", "1 node-1 READY/READY"]);
  world.harness.advance(20 * second);
  expect(world.live().at(-1)).toBe("1 node-1 RUNNING/RUNNING");
});

test("a drain stops an unrouted task although that has used up the budget", () => {
  const world = new StatefulWorld(2);
  const policies = { "health-action": "unroute" };
  world.deploy(2, { policies, task: { container: { labels: toPolicyLabels(policies) } } });
  const [{ id, status }] = world.tasks();
  world.harness.patch("task", id, { status: { ...status, message: unhealthyMessage } });
  world.drain("node-1");
  expect(world.live()).toEqual(["1 node-2 RUNNING/RUNNING", "2 node-2 RUNNING/RUNNING"]);
});

test("the end of a drain withdraws an outdated task's replacement if the update is paused", () => {
  const world = new StatefulWorld(1);
  world.deploy(1, startFirst);
  world.drain("node-1");
  const [old] = world.tasks();
  world.harness.patch("service", "service-1", { updateStatus: { state: "PAUSED", message: "" } });
  const spec = { ...old.spec, forceUpdate: 9 };
  world.harness.patch("task", old.id, { spec, specVersion: undefined });
  world.setNode("node-1", { availability: "PAUSE" });
  world.harness.advance(second);
  expect(world.wanted().map(({ id }) => id)).toEqual([old.id]);
});

test("a failed move from a node that is no longer drained does not hold up another drain", () => {
  const world = new StatefulWorld(2);
  world.deploy(1, { hasVolume: true });
  const failed = { ...newMove, sourceId: "node-2", isDrain: true, phase: "failed" } as const;
  world.harness.batch((store) => {
    store.update((tx) => putRecord(tx, moveRecords, "web.1", failed));
    moveNextVolumes(store, world.harness.get("node", "node-1"), []);
  });
  expect(findRecord(world.harness.latest, moveRecords, "web.1")).toMatchObject({
    phase: "requested",
    sourceId: "node-1",
  });
});
