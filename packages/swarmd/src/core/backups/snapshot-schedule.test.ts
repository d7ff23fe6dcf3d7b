import { expect, test } from "vitest";
import { aCluster, testEpoch } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { toPolicyLabels } from "../../testing/stateful-world.ts";
import { SnapshotSchedule } from "./snapshot-schedule.ts";

/** Returns the first job, and a function that runs a step of the schedule at a time. */
function start() {
  const harness = new ComponentHarness([]);
  const labels = toPolicyLabels({ "backup-interval": "1h" });
  harness.create("cluster", aCluster({ spec: { annotations: { name: "default", labels } } }));
  const at = (now: number, step) => {
    let jobs = [];
    harness.batch((store) => {
      jobs = step({ store, committed: store, now });
    });
    harness.settle();
    return jobs;
  };
  const schedule = new SnapshotSchedule();
  const [job] = at(testEpoch, (world) => schedule.start(world));
  return { at, job, schedule };
}

test.each([
  [undefined, 0],
  [{ nodeId: "m1", path: "/saved" }, 0],
  [{ error: "no such directory" }, 1],
])("after the result %o, a change of the swarm's settings starts %i backups", (result, count) => {
  const { at, job, schedule } = start();
  if (result) expect(at(testEpoch, (world) => schedule.finished(job, result, world))).toEqual([]);
  expect(at(testEpoch, (world) => schedule.handle({}, world))).toHaveLength(count);
});

test("a running backup is not started again when it outlasts the interval", () => {
  const { at, schedule } = start();
  expect(at(testEpoch + 7_200_000, (world) => schedule.tick(world))).toEqual([]);
});

test("a backup from a leader whose clock was ahead does not postpone the next one", () => {
  const { at, job, schedule } = start();
  at(testEpoch, (world) => schedule.finished(job, { nodeId: "m1", path: "/saved" }, world));
  expect(at(testEpoch - 1, (world) => new SnapshotSchedule().start(world))).toHaveLength(1);
});
