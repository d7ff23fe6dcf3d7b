// Random policies, requests, results, clock jumps and leader changes, checked against the planner's rules.
import {
  type BackupStatus,
  currentKey,
  isRestoreActive,
  newRecovery,
  overdueMs,
  recoveryRecords,
  restoreRecords,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { leaderFeatures } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness, type Participant } from "../../testing/component-harness.ts";
import { countingIds } from "../../testing/orchestration-world.ts";
import { toPolicyLabels } from "../../testing/stateful-world.ts";
import { createPrng, type Prng } from "../lib/prng.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { isRecovering } from "../local-data/restore-holds.ts";
import { changeRecord, listRecords, putRecord } from "../records/records.ts";
import type { JobWorld } from "../store/job-planner.ts";
import type { Batch } from "../store/types.ts";
import { enableBackups, findStatus, runBackup } from "./backup-status.ts";
import { findInterruption } from "./interruptions.ts";
import { forkLineage } from "./lineage.ts";
import { resumeRecovery } from "./recovery.ts";
import { disableBackups } from "./repository.ts";
import { type RepositoryJob, RepositoryPlanner } from "./repository-planner.ts";
import { cancelRestore, restoreBackup } from "./restore-requests.ts";

const [minuteMs, hourMs] = [60_000, 3_600_000];
const names = ["a", "b", "c"];
const schedules = ["", "*/5 * * * *", "*/20 * * * *", "@hourly", "@daily"];

interface Run {
  readonly job: RepositoryJob;
  readonly begunAt: Millis;
  readonly endAt: Millis;
}

class PlannerWorld {
  readonly harness = new ComponentHarness([]);
  readonly begun: RepositoryJob[] = [];
  /** How far the time of day is ahead of the timers. */
  offsetMs = 0;
  failureShare = 0;
  jobMsMax = 3 * minuteMs;
  tickCount = 0;
  planner!: RepositoryPlanner;
  /** Until when each key must back off, unless the user or the clock intervenes. */
  readonly backOffs = new Map<string, Millis>();
  /** Whether a service has been saved since the last attempt to save the swarm began. */
  owesSwarm = false;
  readonly #prng: Prng;
  readonly #ids = countingIds("id-");
  #run: Run | undefined;

  constructor(seed: number) {
    this.#prng = createPrng(seed);
    const labels = { "swarmkit.ts.features": leaderFeatures.join() };
    this.harness.create("node", aNode({ id: "node", description: { engine: { labels } } }));
    this.harness.start();
    this.changeLeader();
  }

  get wallNow(): Millis {
    return this.harness.now + this.offsetMs;
  }

  get statuses(): ReadonlyMap<string, BackupStatus> {
    return listRecords(this.harness.view, statusRecords);
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#prng() * items.length)] as T;
  }

  enable(): void {
    this.backOffs.clear();
    this.harness.change((tx) => enableBackups(tx, { RESTIC_REPOSITORY: "/r" }, this.wallNow));
  }

  /** Replaces the service, which has no task unless it `runs`. Without a schedule, only removes it. */
  deploy(id: string, backup: string | undefined, runs = true, policies = {}): void {
    const labels = toPolicyLabels({
      "backup-command": "dump",
      ...(backup && { backup }),
      ...policies,
    });
    const mounts = [{ type: "VOLUME", source: `${id}-data`, target: "/a" } as const];
    const spec = { annotations: { name: id, labels }, task: { container: { mounts } } };
    const place = { id, serviceId: id, slot: 1, nodeId: "node", desiredState: "RUNNING" } as const;
    this.backOffs.delete(id);
    this.harness.change((tx) => {
      for (const table of ["task", "service"] as const) if (tx.get(table, id)) tx.remove(table, id);
      if (backup === undefined) return;
      tx.create("service", aService({ id, spec }));
      if (runs) tx.create("task", aTask({ ...place, status: { state: "RUNNING" } }));
    });
  }

  restore(serviceId: string): void {
    const request = { serviceId, backupId: "", nodeId: "", command: "", copyName: "", volumes: [] };
    this.harness.change((tx) => restoreBackup(request, tx, { ids: this.#ids }));
  }

  changeLeader(): void {
    const planner = new RepositoryPlanner({ ids: this.#ids, wallNow: () => this.wallNow });
    const at = (store: Batch, now: Millis): JobWorld => ({ store, now, committed: store });
    const participant: Participant = {
      start: (store, now) => void planner.start(at(store, now)),
      handle: (commit, store, now) => {
        if (commit.events.some((event) => planner.concerns(event)))
          planner.handle(commit, at(store, now));
      },
      tick: (store, now) => this.#tick(at(store, now)),
      nextDeadline: () => earliest([planner.nextDeadline(), this.#run?.endAt]),
    };
    this.planner = planner;
    this.#run = undefined;
    this.harness.changeLeader([participant], 0);
  }

  #tick(world: JobWorld): void {
    this.tickCount += 1;
    if (this.#run !== undefined && this.#run.endAt <= world.now) this.#finish(this.#run, world);
    if (this.#run !== undefined) this.#interrupt(this.#run, world);
    if ((this.planner.nextDeadline() ?? Infinity) > world.now) return;
    for (const job of this.planner.tick(world)) {
      expect(this.#run, "one job at a time").toBeUndefined();
      if (job.kind === "save") this.#checkSave(job.key, world);
      this.#run = {
        job,
        begunAt: world.now,
        endAt: world.now + 1000 + this.#prng() * this.jobMsMax,
      };
      this.begun.push(job);
    }
  }

  #interrupt({ begunAt, job }: Run, world: JobWorld): void {
    const interruption = findInterruption(world.store, job, world.now - begunAt);
    if (interruption === undefined) return;
    this.#run = undefined;
    this.planner.finished(job, interruption, world);
  }

  #checkSave(key: string, { store }: JobWorld): void {
    const { requested, served } = findStatus(store, key);
    expect(isRecovering(store), "no backup during a recovery").toBe(false);
    expect([...listRecords(store, restoreRecords).values()].filter(isRestoreActive)).toEqual([]);
    if (requested === served)
      expect(this.wallNow, `${key} backs off`).toBeGreaterThanOrEqual(this.backOffs.get(key) ?? 0);
    if (key === swarmKey) this.owesSwarm = false;
  }

  #finish({ job }: Run, world: JobWorld): void {
    const hasFailed = this.#prng() < this.failureShare;
    let result: Parameters<RepositoryPlanner["finished"]>[1] = { error: hasFailed ? "no" : "" };
    if (job.kind === "save") {
      const { id: backupId, timeMs: savedAt } = job.head;
      if (!hasFailed) result = { backupId, savedAt, bytes: 1, sizes: "{}", warning: "" };
      this.backOffs.set(job.key, hasFailed ? Math.floor(this.wallNow) + minuteMs : 0);
      this.owesSwarm ||= !hasFailed && job.key !== swarmKey;
    }
    this.#run = undefined;
    this.planner.finished(job, result, world);
  }
}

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
      harness.change((tx) => resumeRecovery({}, tx));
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

test.each(Array.from({ length: 10 }, (_, index) => index + 1))(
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
    changeRecord(tx, statusRecords, "a", { sizes: '{"/a.1.dump":5000}' }),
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
  world.harness.change((tx) => resumeRecovery({}, tx));
  pass(world, hourMs);
  expect([...listRecords(world.harness.view, recoveryRecords).values()]).toEqual([recovery]);
  expect(world.begun).toEqual([]);
});

/** Returns a world in which a backup of `a` has just begun, and never finishes. */
function startEndlessBackup(policies = {}): PlannerWorld {
  const world = new PlannerWorld(1);
  world.enable();
  pass(world, 5 * minuteMs);
  world.jobMsMax = 1e6 * hourMs;
  world.deploy("a", "@daily", true, policies);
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
