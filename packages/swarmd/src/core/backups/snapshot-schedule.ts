// Decides when the leader saves a snapshot of the store. The time of the latest one is in the store, so a leader change neither
// repeats nor postpones a snapshot.

import { type BackupRecord, backupKey, backupRecords, noBackup } from "@swarmkit/spec/local-data";
import {
  backupDirectoryPolicy,
  backupIntervalPolicy,
  backupKeepPolicy,
  readPolicy,
} from "@swarmkit/spec/policies";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { Millis } from "../lib/time.ts";
import { isRecovering } from "../local-data/restore-holds.ts";
import { findRecord, putRecord } from "../records/records.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Commit, ReadView, StoreEvent } from "../store/types.ts";
import { checkWriter } from "./lineage.ts";

/** The minimum time between attempts, which is also the shortest interval that can be configured. */
const retryDelayMs: Millis = 60_000;

export interface SnapshotJob {
  readonly clusterId: string;
  /** Empty for the manager's default directory. */
  readonly directory: string;
  readonly keptCount: number;
  readonly savedAt: Millis;
}

export type SnapshotResult = Pick<BackupRecord, "nodeId" | "path"> | Pick<BackupRecord, "error">;

export class SnapshotSchedule implements JobPlanner<SnapshotJob, SnapshotResult> {
  #dueAt: Millis | undefined;
  #notBefore: Millis = 0;
  #isSaving = false;

  concerns({ table }: StoreEvent): boolean {
    return table === "cluster";
  }

  start(world: JobWorld): readonly SnapshotJob[] {
    return this.tick(world);
  }

  handle(_commit: Commit, world: JobWorld): readonly SnapshotJob[] {
    // The user may have corrected the directory.
    if (findLatest(world.store).error !== "") this.#notBefore = 0;
    return this.tick(world);
  }

  tick({ committed, now, store }: JobWorld): readonly SnapshotJob[] {
    this.#dueAt = undefined;
    const cluster = findCluster(committed);
    if (this.#isSaving || cluster === undefined) return [];
    const { id: clusterId, spec } = cluster;
    const intervalMs = readPolicy(backupIntervalPolicy, spec);
    if (!Number.isFinite(intervalMs)) return [];
    const directory = readPolicy(backupDirectoryPolicy, spec);
    // A swarm that was recovered from this one may use the same directory, and its files have the same names.
    if (isRecovering(store) || (directory !== "" && checkWriter(store) !== undefined))
      this.#notBefore = now + retryDelayMs;
    const { savedAt } = findLatest(store);
    // A time in the future comes from a clock that was wrong.
    const dueAt = Math.max(savedAt > now ? 0 : savedAt + intervalMs, this.#notBefore);
    if (now < dueAt) {
      this.#dueAt = dueAt;
      return [];
    }
    this.#isSaving = true;
    this.#notBefore = now + retryDelayMs;
    return [{ clusterId, directory, keptCount: readPolicy(backupKeepPolicy, spec), savedAt: now }];
  }

  /** A failure keeps the record of the latest snapshot. */
  finished(
    { savedAt }: SnapshotJob,
    result: SnapshotResult,
    world: JobWorld,
  ): readonly SnapshotJob[] {
    const { store } = world;
    const record =
      "error" in result ? { ...findLatest(store), ...result } : { ...result, savedAt, error: "" };
    store.update((transaction) => putRecord(transaction, backupRecords, backupKey, record));
    this.#isSaving = false;
    return this.tick(world);
  }

  nextDeadline(): Millis | undefined {
    return this.#dueAt;
  }
}

function findLatest(view: ReadView): BackupRecord {
  return findRecord(view, backupRecords, backupKey) ?? noBackup;
}
