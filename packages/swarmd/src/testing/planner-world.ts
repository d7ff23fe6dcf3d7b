// Runs the backup repository's planner with jobs that only take time, and checks each job that it begins.
import {
  type BackupStatus,
  isRestoreActive,
  restoreRecords,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { reportedLabels } from "@swarmkit/spec/labels";
import { leaderFeatures } from "@swarmkit/spec/policies";
import { enableBackups, findStatus } from "../core/backups/backup-status.ts";
import { findInterruption } from "../core/backups/interruptions.ts";
import { type RepositoryJob, RepositoryPlanner } from "../core/backups/repository-planner.ts";
import { restoreBackup } from "../core/backups/restores/restore-requests.ts";
import { verifyBackup } from "../core/backups/verification.ts";
import { assert } from "../core/lib/assert.ts";
import { createPrng, type Prng } from "../core/lib/prng.ts";
import { earliest, type Millis } from "../core/lib/time.ts";
import { isRecovering } from "../core/local-data/restore-holds.ts";
import { listRecords } from "../core/records/records.ts";
import type { JobWorld } from "../core/store/job-planner.ts";
import type { Batch } from "../core/store/types.ts";
import { aNode, aService, aTask } from "./builders.ts";
import { ComponentHarness, type Participant } from "./component-harness.ts";
import { countingIds } from "./orchestration-world.ts";
import { toPolicyLabels } from "./stateful-world.ts";

const minuteMs = 60_000;

interface Run {
  readonly job: RepositoryJob;
  readonly begunAt: Millis;
  readonly endAt: Millis;
}

export class PlannerWorld {
  readonly harness: ComponentHarness = new ComponentHarness([]);
  readonly begun: RepositoryJob[] = [];
  /** How far the time of day is ahead of the timers. */
  offsetMs = 0;
  failureShare = 0;
  jobMsMax: Millis = 3 * minuteMs;
  tickCount = 0;
  readonly verifications: Run[] = [];
  verifyMs = 1000;
  verifyError = "";
  #verification: Run | undefined;
  planner!: RepositoryPlanner;
  /** Until when each key must back off, unless the user or the clock intervenes. */
  readonly backOffs: Map<string, Millis> = new Map();
  /** Whether a service has been saved since the last attempt to save the swarm began. */
  owesSwarm = false;
  readonly #prng: Prng;
  readonly #ids = countingIds("id-");
  #run: Run | undefined;

  constructor(seed: number) {
    this.#prng = createPrng(seed);
    const labels = { [reportedLabels.features]: leaderFeatures.join() };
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

  /** Creates or updates the service, which has no task unless it `runs`. Without a schedule, only removes it. */
  deploy(id: string, backup: string | undefined, runs = true, policies: object = {}): void {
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
      const old = tx.get("service", id);
      if (tx.get("task", id)) tx.remove("task", id);
      if (old && backup === undefined) tx.remove("service", id);
      if (backup === undefined) return;
      if (old) tx.update("service", { ...aService({ id, spec }), meta: old.meta });
      else tx.create("service", aService({ id, spec }));
      if (runs) tx.create("task", aTask({ ...place, status: { state: "RUNNING" } }));
    });
  }

  restore(serviceId: string): void {
    const request = { serviceId, backupId: "", nodeId: "", command: "", copyName: "", volumes: [] };
    this.harness.change((tx) =>
      restoreBackup({ ...request, force: false, acceptedRisks: [] }, tx, { ids: this.#ids }),
    );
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
      nextDeadline: () =>
        earliest([planner.nextDeadline(), this.#run?.endAt, this.#verification?.endAt]),
    };
    this.planner = planner;
    this.#verification = undefined;
    this.#run = undefined;
    this.harness.changeLeader([participant], 0);
  }

  #tick(world: JobWorld): void {
    this.tickCount += 1;
    if (this.#run !== undefined && this.#run.endAt <= world.now) this.#finish(this.#run, world);
    if (this.#run !== undefined) this.#interrupt(this.#run, world);
    if (this.#verification !== undefined) this.#verify(this.#verification, world);
    if ((this.planner.nextDeadline() ?? Infinity) > world.now) return;
    for (const job of this.planner.tick(world)) {
      if (job.kind === "verify") {
        assert(this.#verification === undefined, "one verification at a time");
        this.#verification = { job, begunAt: world.now, endAt: world.now + this.verifyMs };
        this.verifications.push(this.#verification);
        continue;
      }
      assert(this.#run === undefined, "one job at a time");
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

  #verify({ begunAt, endAt, job }: Run, world: JobWorld): void {
    const interruption = findInterruption(world.store, job, world.now - begunAt);
    if (interruption === undefined && world.now < endAt) return;
    assert(job.kind === "verify", "the job is a verification");
    const { backupId, savedAt } = findStatus(world.store, job.key);
    const isOld = job.before.isRequested && job.before.requestedId === "old";
    const passed = isOld ? { backupId: "old", savedAt: 1 } : { backupId, savedAt };
    const result =
      this.verifyError === ""
        ? { ...passed, bytes: 0, sizes: {}, warning: "" }
        : { error: this.verifyError };
    this.#verification = undefined;
    this.planner.finished(job, interruption ?? result, world);
  }

  verify(serviceId: string, backupId = "", cancel = false): void {
    this.harness.change((tx) => verifyBackup({ serviceId, backupId, cancel }, tx));
  }

  #checkSave(key: string, { store }: JobWorld): void {
    const { requested, served } = findStatus(store, key);
    assert(!isRecovering(store), "no backup during a recovery");
    assert(
      ![...listRecords(store, restoreRecords).values()].some(isRestoreActive),
      "restores go first",
    );
    if (requested === served)
      assert(this.wallNow >= (this.backOffs.get(key) ?? 0), `${key} backs off`);
    if (key === swarmKey) this.owesSwarm = false;
  }

  #finish({ job }: Run, world: JobWorld): void {
    const hasFailed = this.#prng() < this.failureShare;
    let result: Parameters<RepositoryPlanner["finished"]>[1] = { error: hasFailed ? "no" : "" };
    if (job.kind === "save") {
      const { id: backupId, timeMs: savedAt } = job.head;
      if (!hasFailed) result = { backupId, savedAt, bytes: 1, sizes: {}, warning: "" };
      this.backOffs.set(job.key, hasFailed ? Math.floor(this.wallNow) + minuteMs : 0);
      this.owesSwarm ||= !hasFailed && job.key !== swarmKey;
    }
    this.#run = undefined;
    this.planner.finished(job, result, world);
  }
}
