// Saves backups on the leader at the swarm's backup interval. The time of the latest one is in the store, so a leader
// change neither repeats nor postpones a backup.
import type { Cluster, SnapshotChunk } from "@swarmkit/proto/types";
import {
  backupDirectoryPolicy,
  backupIntervalPolicy,
  backupKeepPolicy,
  readPolicy,
} from "@swarmkit/spec/policies";
import { type BackupRecord, backupKey, backupRecords, noBackup } from "@swarmkit/spec/stateful";
import type { Millis } from "../../../core/lib/time.ts";
import { findCluster } from "../../../core/store/find-cluster.ts";
import { findRecord, putRecord } from "../../../core/store/records.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import type { StoreClient } from "../store/store-client.ts";
import { pruneBackups, saveBackup } from "./backup-files.ts";

/** The minimum time between attempts, which is also the shortest interval that can be configured. */
const retryDelayMs: Millis = 60_000;

export interface BackupScheduleOptions {
  readonly store: Pick<StoreClient, "batch" | "view">;
  readonly save: () => AsyncIterable<SnapshotChunk>;
  readonly defaultDirectory: string;
  readonly nodeId: string;
  readonly clock: Clock;
  readonly log: Logger;
}

export class BackupSchedule {
  readonly #options: BackupScheduleOptions;
  readonly #timer: DeadlineTimer;
  #isLeading = false;
  #isSaving = false;
  #notBefore: Millis = 0;

  constructor(options: BackupScheduleOptions) {
    this.#options = options;
    this.#timer = new DeadlineTimer(options.clock, {
      nextDeadline: () => this.#findDueTime(),
      tick: () => void this.#saveIfDue(),
    });
  }

  start(): void {
    this.#isLeading = true;
    this.#timer.arm();
  }

  handle({ events }: Commit): void {
    if (!events.some(({ table }) => table === "cluster")) return;
    // The user may have corrected the directory.
    if (this.#latest().error !== "") this.#notBefore = 0;
    this.#timer.arm();
  }

  stop(): void {
    this.#isLeading = false;
    this.#timer.cancel();
  }

  #latest(): BackupRecord {
    return findRecord(this.#options.store.view(), backupRecords, backupKey) ?? noBackup;
  }

  #findDueTime(): Millis | undefined {
    const cluster = findCluster(this.#options.store.view());
    if (!this.#isLeading || this.#isSaving || cluster === undefined) return undefined;
    const intervalMs = readPolicy(backupIntervalPolicy, cluster.spec);
    if (!Number.isFinite(intervalMs)) return undefined;
    const { savedAt } = this.#latest();
    // A time in the future comes from a clock that was wrong.
    const dueAt = savedAt > this.#options.clock.now() ? 0 : savedAt + intervalMs;
    return Math.max(dueAt, this.#notBefore);
  }

  async #saveIfDue(): Promise<void> {
    const { clock, store } = this.#options;
    const cluster = findCluster(store.view());
    if (cluster !== undefined && (this.#findDueTime() ?? Infinity) <= clock.now()) {
      this.#isSaving = true;
      this.#notBefore = clock.now() + retryDelayMs;
      const record = await this.#save(cluster);
      store.batch((batch) =>
        batch.update((transaction) => putRecord(transaction, backupRecords, backupKey, record)),
      );
      this.#isSaving = false;
    }
    this.#timer.arm();
  }

  async #save({ id: clusterId, spec }: Cluster): Promise<BackupRecord> {
    const { clock, defaultDirectory, log, nodeId, save } = this.#options;
    const place = {
      directory: readPolicy(backupDirectoryPolicy, spec) || defaultDirectory,
      clusterId,
    };
    try {
      const savedAt = clock.now();
      const path = await saveBackup(place, save(), savedAt);
      await pruneBackups(place, readPolicy(backupKeepPolicy, spec), path);
      log.info("saved a scheduled backup", { path });
      return { savedAt, nodeId, path, error: "" };
    } catch (cause) {
      const error = messageOf(cause);
      log.warn("cannot save a scheduled backup", { directory: place.directory, error });
      return { ...this.#latest(), error };
    }
  }
}
