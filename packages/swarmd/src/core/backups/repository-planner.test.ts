// Random policies, requests, results, clock jumps and leader changes, checked against the planner's rules.
import {
  currentKey,
  isRestoreActive,
  newRecovery,
  overdueMs,
  recoveryRecords,
  restoreRecords,
  statusRecords,
  swarmKey,
  verificationRecords,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { PlannerWorld } from "../../testing/planner-world.ts";
import { listSeeds } from "../../testing/seeds.ts";
import type { Millis } from "../lib/time.ts";
import { isRecovering } from "../local-data/restore-holds.ts";
import {
  changeRecord,
  findResource,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import { findStatus, runBackup } from "./backup-status.ts";
import { forkLineage } from "./lineage.ts";
import { listProtectedIds } from "./pins.ts";
import { disableBackups } from "./repository.ts";
import { resumeRecovery } from "./restores/recovery.ts";
import { cancelRestore } from "./restores/restore-requests.ts";
import { findVerification } from "./verification.ts";

const [minuteMs, hourMs] = [60_000, 3_600_000];
const names = ["a", "b", "c"];
const schedules = ["", "*/5 * * * *", "*/20 * * * *", "@hourly", "@daily"];

function listActions(world: PlannerWorld): readonly (() => void)[] {
  const { harness } = world;
  const name = (): string => world.pick(names);
  return [
    () => world.deploy(name(), world.pick(schedules), world.pick([true, true, false])),
    () => world.deploy(name(), world.pick([undefined, ...schedules])),
    () => harness.change((tx) => runBackup({ serviceId: name(), force: false, cancel: false }, tx)),
    () => world.restore(name()),
    () => harness.change((tx) => cancelRestore({ serviceId: name() }, tx)),
    () => world.changeLeader(),
    () => world.verify(name(), world.pick(["", "old"]), world.pick([false, false, true])),
    () => world.enable(),
    () => harness.change((tx) => world.pick([true, false]) && disableBackups({}, tx)),
    () => {
      world.failureShare = world.pick([0, 0.5, 1]);
    },
    () => {
      world.offsetMs = world.pick([0, 0, -1, 1]) * world.pick([0.1, 0.5, 3, 9000]) * hourMs;
      world.backOffs.clear();
    },
    () => {
      harness.change((tx) => putRecord(tx, recoveryRecords, currentKey, newRecovery));
      world.changeLeader();
      harness.advance(world.pick([1, 30]) * minuteMs);
      harness.change((tx) => resumeRecovery({}, tx, { now: 0 }));
      world.backOffs.clear();
    },
  ];
}

/** Advances the time, and checks that the planner neither spins nor keeps writing. */
function pass(world: PlannerWorld, spanMs: Millis): void {
  const { begun, harness } = world;
  const [ticks, commits, jobs] = [world.tickCount, harness.commits.length, begun.length];
  harness.advance(spanMs);
  const [jobCount, minutes] = [begun.length - jobs, spanMs / minuteMs];
  expect(world.tickCount - ticks).toBeLessThan(20 + 40 * minutes + 10 * jobCount);
  expect(harness.commits.length - commits).toBeLessThan(20 + minutes + 3 * jobCount);
}

test.each(listSeeds("1+1"))(
  "seed %i: every backup and request is served once the faults end",
  (seed) => {
    const world = new PlannerWorld(seed);
    const { harness } = world;
    world.enable();
    for (let step = 0; step < 30; step += 1) {
      world.pick(listActions(world))();
      pass(world, world.pick([0, 0.001, 0.1, 1, 5, 20]) * minuteMs);
    }
    for (const { id } of harness.view.find("service", { by: "all" }))
      world.deploy(id, world.statuses.get(id)?.schedule ?? "");
    world.enable();
    world.failureShare = 0;
    const requests = new Map([...world.statuses].map(([key, it]) => [key, it.requested]));
    pass(world, 3 * hourMs);
    expect(isRecovering(harness.view)).toBe(false);
    expect([...listRecords(harness.view, restoreRecords).values()].some(isRestoreActive)).toBe(
      false,
    );
    for (const [key, status] of world.statuses) {
      expect(status.served, key).toBeGreaterThanOrEqual(requests.get(key) ?? 0);
      expect(findVerification(harness.view, key).isRequested, key).toBe(false);
      expect(status.isOverdue, key).toBe(false);
      if (status.schedule === "" || status.schedule === "@daily") continue;
      expect(status.error, key).toBe("");
      expect(Math.abs(world.wallNow - status.savedAt), key).toBeLessThan(2 * hourMs);
    }
    for (const id of names) world.deploy(id, undefined);
    pass(world, 10 * minuteMs);
    expect(world.owesSwarm).toBe(false);
  },
);

test("has no deadline and writes nothing while backups are unused", () => {
  const world = new PlannerWorld(1);
  world.deploy("a", "");
  world.changeLeader();
  world.deploy("b", "");
  expect(world.planner.nextDeadline()).toBeUndefined();
  expect(world.harness.view.find("resource", { by: "all" })).toEqual([]);
});

test.each([0, hourMs, 9000 * hourMs])(
  "failures back off and become overdue, if backups were enabled with a clock %i ms ahead",
  (aheadMs) => {
    const world = new PlannerWorld(1);
    world.offsetMs = aheadMs;
    world.enable();
    Object.assign(world, { offsetMs: 0, failureShare: 1, jobMsMax: 0 });
    world.deploy("a", "@hourly");
    pass(world, overdueMs - minuteMs);
    // After 0, 1, 3, 7, 15, 30 and 45 minutes.
    expect(world.statuses.get("a")).toMatchObject({ failures: 7, isOverdue: false });
    pass(world, 3 * minuteMs);
    expect(world.statuses.get("a")).toMatchObject({ error: "no", isOverdue: true });
    world.failureShare = 0;
    pass(world, 15 * minuteMs);
    expect(world.statuses.get("a")).toMatchObject({ error: "", failures: 0, isOverdue: false });
  },
);

test.each([0, 9000 * hourMs])(
  "services that are always due take turns with the swarm, last saved %i ms in the future",
  (aheadMs) => {
    const world = new PlannerWorld(1);
    world.enable();
    pass(world, 5 * minuteMs);
    const savedAt = world.wallNow + aheadMs;
    world.harness.change((tx) => changeRecord(tx, statusRecords, swarmKey, { savedAt }));
    for (const name of names) world.deploy(name, "* * * * *");
    world.jobMsMax = 10 * minuteMs;
    for (let round = 0; round < 3; round += 1) {
      world.begun.length = 0;
      pass(world, 2 * hourMs);
      const keys = world.begun.map((job) => job.kind === "save" && job.key);
      expect(new Set(keys)).toEqual(new Set([...names, swarmKey]));
    }
  },
);

test.each([false, true])(
  "backups resume at once after a recovery, unless it is a drill: %s",
  (isDrill) => {
    const world = new PlannerWorld(1);
    const { begun, harness } = world;
    world.enable();
    world.deploy("a", "* * * * *");
    world.jobMsMax = 0;
    pass(world, 5.5 * minuteMs);
    harness.change((tx) =>
      putRecord(tx, recoveryRecords, currentKey, { ...newRecovery, phase: "data" }),
    );
    harness.change((tx) => forkLineage(tx, { id: "new", isDrill }, world.wallNow));
    begun.length = 0;
    pass(world, minuteMs);
    world.deploy("b", "@daily");
    pass(world, isDrill ? 3 * hourMs : minuteMs);
    expect(new Set(begun.map(({ key }) => key))).toEqual(
      new Set(isDrill ? [] : ["a", "b", swarmKey]),
    );
  },
);

test("after the restore of a snapshot file, each backup waits until it has been forced once", () => {
  const world = new PlannerWorld(1);
  const { begun, harness } = world;
  world.enable();
  for (const name of ["a", "b"]) world.deploy(name, "@hourly");
  pass(world, 20 * minuteMs);
  harness.change((tx) => {
    for (const key of world.statuses.keys())
      changeRecord(tx, statusRecords, key, { needsForce: true });
  });
  begun.length = 0;
  harness.advance(hourMs);
  expect(world.statuses.get("a")?.error).toContain("backup run --force a");
  harness.change((tx) => runBackup({ serviceId: "a", force: true, cancel: false }, tx));
  harness.advance(hourMs);
  expect(begun.map(({ key }) => key)).toEqual(["a", "a"]);
});

test.each([
  ["false", { "/a.1.dump": 5000 }],
  ["true", {}],
])("with backup-may-shrink=%s, a backup is compared with the sizes %j", (value, sizes) => {
  const world = new PlannerWorld(1);
  world.enable();
  world.deploy("a", "@hourly", true, { "backup-may-shrink": value });
  pass(world, 20 * minuteMs);
  world.harness.change((tx) =>
    changeRecord(tx, statusRecords, "a", { sizes: { "/a.1.dump": 5000 } }),
  );
  world.begun.length = 0;
  pass(world, hourMs);
  expect(world.begun.find(({ key }) => key === "a")).toHaveProperty("sizes", sizes);
});

test("a recovery in a later release's phase is neither ended nor started again", () => {
  const world = new PlannerWorld(1);
  const recovery = { ...newRecovery, phase: "verifying" };
  world.harness.change((tx) => putRecord(tx, recoveryRecords, currentKey, recovery));
  world.enable();
  world.harness.change((tx) => resumeRecovery({}, tx, { now: 0 }));
  pass(world, hourMs);
  const stored = findResource(world.harness.view, recoveryRecords, currentKey);
  expect(stored?.annotations.labels).toEqual(recoveryRecords.toLabels(recovery));
  expect(world.begun).toEqual([]);
});

/** Returns a world in which a backup of `a` has just begun, and never finishes. */
function startEndlessBackup(policies = {}): PlannerWorld {
  const world = new PlannerWorld(1);
  world.enable();
  pass(world, 5 * minuteMs);
  world.jobMsMax = 0;
  world.deploy("a", "@daily", true, policies);
  pass(world, 5000);
  world.jobMsMax = 1e6 * hourMs;
  world.harness.change((tx) => runBackup({ serviceId: "a", force: false, cancel: false }, tx));
  pass(world, 1000);
  world.jobMsMax = 0;
  world.begun.length = 0;
  return world;
}

test("a restore interrupts a backup, which is repeated and has not failed", () => {
  const world = startEndlessBackup();
  world.deploy("b", "");
  world.restore("b");
  pass(world, 1500);
  expect(world.begun.map(({ key, kind }) => `${kind} ${key}`)).toEqual(["restore b", "save a"]);
  expect(world.statuses.get("a")).toMatchObject({ error: "", failures: 0 });
});

test.each([
  ["10m", 2 ** 40, 10 * minuteMs],
  ["auto", 0, 48 * hourMs],
  ["auto", 1000, 6 * hourMs],
  ["auto", 10 * 2 ** 30, 16 * hourMs],
])("with backup-timeout=%s and %i bytes, a backup fails after %i ms", (timeout, bytes, limitMs) => {
  const world = startEndlessBackup({ "backup-timeout": timeout });
  world.harness.change((tx) => changeRecord(tx, statusRecords, "a", { bytes }));
  pass(world, limitMs - minuteMs);
  expect(world.statuses.get("a")).toMatchObject({ error: "", isRunning: true });
  pass(world, 1.5 * minuteMs);
  expect(world.statuses.get("a")?.error).toContain("raise --backup-timeout");
});

const loads = { "restore-command": "load" };

function startVerifying(schedule: string, policies: object = loads, settings = {}) {
  const world = Object.assign(new PlannerWorld(1), { jobMsMax: 0 });
  world.enable();
  pass(world, minuteMs);
  Object.assign(world, settings);
  world.deploy("a", schedule, true, policies);
  /** Returns how many verifications of `a` begin in this time. */
  const count = (spanMs: Millis): number => {
    pass(world, spanMs);
    return world.verifications.splice(0).filter(({ job }) => job.key === "a").length;
  };
  return { world, count, read: () => findVerification(world.harness.view, "a") };
}

test("a verification follows the first backup, the interval, a change, and the backup after the change", () => {
  const policies = { ...loads, "backup-verify": "5h" };
  const { world, count } = startVerifying("@hourly", policies);
  expect([count(minuteMs), count(4.9 * hourMs), count(0.2 * hourMs)]).toEqual([1, 0, 1]);
  world.deploy("a", "@hourly", true, { ...policies, "backup-command": "other" });
  expect([count(minuteMs), count(hourMs), count(2 * hourMs)]).toEqual([1, 1, 0]);
});

test.each([{}, { ...loads, "backup-verify": "never" }])(
  "nothing is verified with %j",
  (policies) => {
    const { count, read } = startVerifying("@hourly", policies);
    expect([count(2 * hourMs), read().verifiedAt]).toEqual([0, 0]);
  },
);

test("a failed verification backs off, keeps the last verified backup, and outlasts an older one's success", () => {
  const { world, count, read } = startVerifying("@hourly");
  count(minuteMs);
  const { backupId } = findStatus(world.harness.view, "a");
  world.verifyError = "no";
  world.verify("a", "old");
  expect([count(hourMs), read().error, read().requestError]).toEqual([1, "", "no"]);
  world.verify("a");
  // After 0, 5, 15, 35 and 75 minutes.
  expect(count(2 * hourMs)).toBe(5);
  world.verifyError = "";
  world.verify("a", "old");
  expect([count(minuteMs), read().error, read().requestError]).toEqual([1, "no", ""]);
  expect(listProtectedIds(world.harness.view)).toContain(backupId);
  expect([count(hourMs), read().error]).toEqual([1, ""]);
  expect(listProtectedIds(world.harness.view)).not.toContain(backupId);
});

test("an endless verification delays no backup, and is repeated unless it was canceled", () => {
  const { world, count, read } = startVerifying("* * * * *", loads, { verifyMs: 1e12 });
  expect(count(10 * minuteMs)).toBe(1);
  expect(world.wallNow - findStatus(world.harness.view, "a").savedAt).toBeLessThan(62_000);
  world.restore("a");
  expect(count(minuteMs)).toBe(1);
  world.changeLeader();
  expect(count(minuteMs)).toBe(1);
  world.verify("a", "", true);
  expect(count(10 * minuteMs)).toBe(0);
  expect(read()).toMatchObject({ error: "", isRunning: false, verifiedAt: 0 });
});

test("after an upgrade, the verifications begin an hour later, and are spread", () => {
  const { world, count } = startVerifying("@daily");
  for (const name of ["b", "c"]) world.deploy(name, "@daily", true, loads);
  count(5 * minuteMs);
  world.harness.change((tx) => {
    for (const key of world.statuses.keys()) removeRecord(tx, verificationRecords, key);
  });
  const { now } = world.harness;
  pass(world, 3 * hourMs);
  const quarters = world.verifications.map(({ begunAt }) => (begunAt - now) / (15 * minuteMs));
  expect(quarters.map(Math.floor)).toEqual([4, 5, 6, 7]);
});

test("a verification that has waited for others for three days is an error until it runs", () => {
  const { world, count, read } = startVerifying("@daily", { ...loads, "backup-verify": "5h" });
  count(minuteMs);
  world.verifyMs = hourMs;
  world.verify("");
  count(minuteMs);
  world.verifyMs = 1000;
  world.offsetMs = 76 * hourMs;
  expect([count(2 * minuteMs), read().error]).toEqual([0, ""]);
  world.offsetMs = 78 * hourMs;
  expect([count(2 * minuteMs), read().error]).toEqual([0, expect.stringContaining("overdue")]);
  expect([count(hourMs), read().error]).toEqual([1, ""]);
});
