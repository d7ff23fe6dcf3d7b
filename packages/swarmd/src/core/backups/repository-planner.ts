// Decides what the leader does with the backup repository, one job at a time: restores first, then the backup that has
// waited longest. A new leader takes up the job that its predecessor had begun. It has no deadline until backups are used.
// One verification runs beside that job, so that it cannot delay a backup.

import type { Node, Service } from "@swarmkit/proto/types";
import {
  type BackupStatus,
  backupPolicy,
  backupRecordKinds,
  currentKey,
  isRestoreActive,
  isRestoreWatched,
  type KitVariables,
  type RecoveryRecord,
  type RestoreRecord,
  recoveryRecords,
  restoreRecords,
  savesDump,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { readLabel } from "@swarmkit/spec/labels";
import type { IdSource } from "../lib/ids.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { isRecovering } from "../local-data/restore-holds.ts";
import { isPendingNode } from "../model/pending-node.ts";
import { isDrill } from "../records/drill.ts";
import {
  changeRecord,
  findRecord,
  findResources,
  listRecords,
  removeRecord,
} from "../records/records.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Batch, Commit, ReadView, StoreEvent } from "../store/types.ts";
import {
  type BackupOutcome,
  backUpRestored,
  dueAtOf,
  planNext,
  requestBackup,
  syncStatuses,
} from "./backup-status.ts";
import { beginCheck, type CheckJob, finishCheck } from "./check-job.ts";
import { findKit } from "./repository.ts";
import { removeLoader } from "./restores/restore-dumps.ts";
import { finishRestore } from "./restores/restore-steps.ts";
import { watchRestores } from "./restores/restore-watch.ts";
import { succeedNodes } from "./restores/successors.ts";
import { beginSave, finishSave, recheckMs, reportOmissions, type SaveJob } from "./save-job.ts";
import {
  beginVerification,
  finishVerification,
  resetVerifications,
  syncVerifications,
  type VerifyJob,
  type VerifyOutcome,
} from "./verification.ts";
import { removeVerifiers } from "./verify-loader.ts";

/** Groups the commits of a deployment into one plan. */
const gatherMs: Millis = 100;
/** The time of day can jump while a timer waits. */
const sleepMsMax: Millis = 60_000;
const watchIntervalMs: Millis = 1000;
const swarmDelayMsMax: Millis = 90 * 60_000;

export interface RestoreJob {
  readonly kind: "restore";
  readonly kit: KitVariables;
  readonly key: string;
  readonly restore: RestoreRecord;
}

export interface Interruption {
  readonly error: string;
  /** The planner records no result for such a job, which therefore stays due. */
  readonly isPostponed?: true;
}

interface ImagesJob {
  readonly kind: "images";
  readonly kit: KitVariables;
  readonly backupId: string;
}

export type RepositoryJob = CheckJob | SaveJob | VerifyJob | RestoreJob | ImagesJob;
/** The other jobs have only an error, which is empty after a success. */
export type RepositoryResult = Interruption | BackupOutcome | VerifyOutcome;

interface RepositoryPlannerOptions {
  readonly ids: IdSource;
  readonly wallNow: () => Millis;
}

export class RepositoryPlanner implements JobPlanner<RepositoryJob, RepositoryResult> {
  readonly #options: RepositoryPlannerOptions;
  #running: RepositoryJob | undefined;
  /** `isDisturbed` is set if another job may have removed packs that the verification was about to read. */
  #verifying: { isDisturbed: boolean } | undefined;
  #planAt: Millis | undefined;
  #isUsed = false;

  constructor(options: RepositoryPlannerOptions) {
    this.#options = options;
  }

  concerns(event: StoreEvent): boolean {
    if (event.table === "service") return this.#isUsed || isScheduled(event.object);
    return (
      event.table === "resource" && backupRecordKinds.some(({ kind }) => kind === event.object.kind)
    );
  }

  start({ now, store }: JobWorld): readonly RepositoryJob[] {
    const hasRecords = backupRecordKinds.some((kind) => findResources(store, kind).length > 0);
    this.#isUsed = hasRecords || store.find("service", { by: "all" }).some(isScheduled);
    if (this.#isUsed) this.#planAt = now;
    return [];
  }

  handle(_commit: Commit, { now }: JobWorld): readonly RepositoryJob[] {
    this.#isUsed = true;
    this.#planAt = earliest([this.#planAt, now + gatherMs]);
    return [];
  }

  tick({ now, store }: JobWorld): readonly RepositoryJob[] {
    const wallNow = Math.floor(this.#options.wallNow());
    this.#planAt = now + sleepMsMax;
    syncStatuses(store, wallNow);
    syncVerifications(store, wallNow);
    watchRestores(store, Math.floor(now));
    const jobs = [...this.#planJob(store, now, wallNow), ...this.#planVerification(store, wallNow)];
    if (isAnyWatched(store)) this.#planAt = Math.min(this.#planAt, now + watchIntervalMs);
    return jobs;
  }

  #planVerification(store: Batch, wallNow: Millis): readonly VerifyJob[] {
    const isRewriting = this.#running !== undefined && rewritesPacks(this.#running);
    if (this.#verifying !== undefined) {
      this.#verifying.isDisturbed ||= isRewriting;
      return [];
    }
    store.update(removeVerifiers);
    resetVerifications(store, wallNow);
    if (isRewriting || findNextRestore(store) !== undefined || isRecovering(store)) return [];
    if (isAnyWatched(store)) return [];
    if (store.find("node", { by: "all" }).some(isReconnecting)) return [];
    const job = beginVerification(store, wallNow);
    this.#verifying = job && { isDisturbed: false };
    return job === undefined ? [] : [job];
  }

  #planJob(store: Batch, now: Millis, wallNow: Millis): readonly RepositoryJob[] {
    if (this.#running !== undefined) return [];
    cleanUp(store);
    reportOmissions(store);
    // A node that is about to reconnect may have the data.
    const next = store.find("node", { by: "all" }).some(isReconnecting)
      ? wallNow + recheckMs
      : this.#chooseJob(store, wallNow);
    if (typeof next === "number") this.#planAt = now + Math.min(next - wallNow, sleepMsMax);
    else this.#running = next;
    return this.#running === undefined ? [] : [this.#running];
  }

  finished(job: RepositoryJob, result: RepositoryResult, world: JobWorld): readonly never[] {
    const wallNow = Math.floor(this.#options.wallNow());
    const error = "error" in result ? result.error : "";
    const isVoid = job.kind === "verify" && error !== "" && this.#verifying?.isDisturbed;
    if (job.kind === "verify") this.#verifying = undefined;
    else this.#running = undefined;
    this.#planAt = world.now;
    if (isVoid || "isPostponed" in result) return [];
    world.store.update((tx) => {
      if (job.kind === "images")
        return changeRecord(tx, recoveryRecords, currentKey, { phase: "data", imagesError: error });
      if (job.kind === "verify") return finishVerification(tx, job, result, wallNow);
      if (job.kind === "check") return finishCheck(tx, job, error, wallNow);
      if (job.kind === "save") return finishSave(tx, job, result, wallNow);
      const restore = findRecord(tx, restoreRecords, job.key);
      if (restore?.id !== job.restore.id || !isRestoreActive(restore)) return;
      finishRestore(tx, job.key, error === "" ? { releasedAt: Math.floor(world.now) } : { error });
      if (error === "") backUpRestored(tx, restore, wallNow);
    });
    return [];
  }

  nextDeadline(): Millis | undefined {
    return this.#planAt;
  }

  /** Returns the next job, or the time of day at which there may be one. */
  #chooseJob(store: Batch, wallNow: Millis): RepositoryJob | Millis {
    const kit = findKit(store);
    const recovery = findRecord(store, recoveryRecords, currentKey);
    // Ending a recovery in a later release's phase would start tasks without their data.
    if (recovery?.phase === "joining" || recovery?.phase === "unknown") return Infinity;
    if (recovery?.phase === "placing") return place(store, recovery, wallNow);
    if (recovery?.phase === "images" && kit.ok)
      return { kind: "images", kit: kit.value, backupId: recovery.backupId };
    const [key, restore] = findNextRestore(store) ?? [];
    if (key !== undefined && restore !== undefined) {
      if (restore.reverts.length > 0) return { kind: "restore", kit: {}, key, restore };
      if (kit.ok) return { kind: "restore", kit: kit.value, key, restore };
      store.update((tx) => finishRestore(tx, key, { error: kit.message }));
      return wallNow;
    }
    if (recovery !== undefined && recovery.phase !== "done") {
      if (isAnyWatched(store)) return Infinity;
      endRecovery(store, wallNow);
    }
    // Backups that are always due must not keep damage from being found.
    const check = beginCheck(store, wallNow);
    if (check !== undefined) return check;
    // One backup of the swarm follows those of all services that are due, unless they keep it waiting for too long.
    const order = ([name, status]: readonly [string, BackupStatus]): number => {
      // A restore or a recovery waits for this one, which must not queue behind interrupted or failing backups.
      if (status.isOutdated && (status.failures === 0 || dueAtOf(status) === 0)) return -1;
      return name === swarmKey && Math.abs(wallNow - status.savedAt) < swarmDelayMsMax
        ? Number.MAX_VALUE
        : dueAtOf(status);
    };
    const statuses = [...listRecords(store, statusRecords)];
    let nextAt = Infinity;
    for (const [name, status] of statuses.sort((left, right) => order(left) - order(right) || 0)) {
      const dueAt = dueAtOf(status);
      const next =
        dueAt > wallNow
          ? dueAt
          : beginSave(store, name, status, { ids: this.#options.ids, wallNow });
      if (typeof next !== "number") return next;
      nextAt = Math.min(nextAt, next);
    }
    return nextAt;
  }
}

/** A restore that has stopped its service comes first. Dumps follow, because loading one can empty a volume that another backup has. */
function findNextRestore(view: ReadView): readonly [string, RestoreRecord] | undefined {
  const active = [...listRecords(view, restoreRecords)].filter(([, it]) => isRestoreActive(it));
  const isDump = ([, { serviceId }]: readonly [string, RestoreRecord]): boolean => {
    const spec = view.get("service", serviceId)?.spec;
    return spec !== undefined && savesDump(spec);
  };
  return active.find(([, { phase }]) => phase === "replacing") ?? active.find(isDump) ?? active[0];
}

function isAnyWatched(view: ReadView): boolean {
  return [...listRecords(view, restoreRecords).values()].some(isRestoreWatched);
}

/** Removes what finished or interrupted jobs have left, and the restores of removed services. */
function cleanUp(store: Batch): void {
  for (const [key, { isRunning }] of listRecords(store, statusRecords)) {
    if (isRunning) store.update((tx) => changeRecord(tx, statusRecords, key, { isRunning: false }));
  }
  for (const [key, { serviceId }] of listRecords(store, restoreRecords)) {
    store.update((tx) => {
      removeLoader(tx, key);
      if (tx.get("service", serviceId) === undefined) removeRecord(tx, restoreRecords, key);
    });
  }
}

function place(store: Batch, recovery: RecoveryRecord, wallNow: Millis): Millis {
  const notes = [...succeedNodes(store, recovery.formerNodes), recovery.notes].filter(Boolean);
  const placed = { phase: "images", formerNodes: [], notes: notes.join("\n") } as const;
  store.update((tx) => changeRecord(tx, recoveryRecords, currentKey, placed));
  return wallNow;
}

/** The swarm's backup takes the repository over. The data follows, because the earlier swarm can expire its own backups. */
function endRecovery(store: Batch, wallNow: Millis): void {
  if (!isDrill(store)) store.update((tx) => requestBackup(tx, swarmKey));
  for (const [key, status] of listRecords(store, statusRecords)) {
    const isRestored = findRecord(store, restoreRecords, key)?.phase === "done";
    const due = key === swarmKey ? { isOutdated: true } : isRestored && { nextAt: wallNow };
    store.update((tx) =>
      changeRecord(tx, statusRecords, key, { ...planNext(status, wallNow), ...due }),
    );
  }
  syncStatuses(store, wallNow);
  store.update((tx) => changeRecord(tx, recoveryRecords, currentKey, { phase: "done" }));
}

function rewritesPacks(job: RepositoryJob): boolean {
  if (job.kind === "check") return job.check.phase === "repair";
  return job.kind === "save" && job.prunes;
}

function isScheduled({ spec }: Service): boolean {
  return readLabel(spec.annotations.labels, backupPolicy.label) !== undefined;
}

function isReconnecting(node: Node): boolean {
  const { state } = node.status;
  return (
    state !== "READY" && state !== "DOWN" && node.description !== undefined && !isPendingNode(node)
  );
}
