// Performs the data transfers of moves on the leader, and writes their progress and outcome to the move records.
import { isMoveOver, type MoveRecord, moveRecords } from "@swarmkit/spec/local-data";
import type { Millis } from "../../../core/lib/time.ts";
import {
  type CopyJob,
  findCopyJob,
  finishCopy,
  planCopy,
  reportCopy,
} from "../../../core/local-data/copy-jobs.ts";
import { changedKey } from "../../../core/records/records.ts";
import type { Commit, WriteTransaction } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import type { StoreClient } from "../store/store-client.ts";
import { MoveCopy, type MoveCopyOptions, removePartialCopies } from "./move-copy.ts";

const progressIntervalMs: Millis = 1000;

export interface CopyServiceOptions extends MoveCopyOptions {
  readonly store: Pick<StoreClient, "batch" | "view">;
  readonly clock: Clock;
}

interface Attempt {
  readonly copy: MoveCopy;
  job: CopyJob;
}

export class CopyService {
  readonly #options: CopyServiceOptions;
  /** By the key of the move record. */
  readonly #attempts = new Map<string, Attempt>();

  constructor(options: CopyServiceOptions) {
    this.#options = options;
  }

  /** The mover aborts the previous leader's moves, so there is nothing to resume. */
  start(): void {}

  handle({ events }: Commit): void {
    for (const event of events) {
      const key = changedKey(event, moveRecords);
      if (key === undefined || event.table !== "resource") continue;
      const before = moveRecords.read(event.kind === "update" ? event.old : event.object);
      const move = event.kind === "remove" ? undefined : moveRecords.read(event.object);
      if (move !== undefined && !isMoveOver(move)) this.#follow(key, move, before);
      else this.#end(key, before);
    }
  }

  stop(): void {
    for (const { copy } of this.#attempts.values()) copy.cancel();
    this.#attempts.clear();
  }

  #follow(key: string, move: MoveRecord, before: MoveRecord): void {
    const { store } = this.#options;
    const job = findCopyJob(key, move);
    if (job === undefined || move.phase === before.phase) return;
    const known = this.#attempts.get(key);
    if (job.phase === "syncing") {
      if (known?.job.taskId !== job.taskId) return;
      known.job = job;
      void this.#perform(known);
      return;
    }
    const plan = planCopy(store.view(), move);
    if (plan === undefined) return;
    const attempt = { copy: new MoveCopy(this.#options, plan), job };
    this.#attempts.set(key, attempt);
    void this.#perform(attempt);
  }

  #end(key: string, before: MoveRecord): void {
    const { callNode, log, store } = this.#options;
    this.#attempts.get(key)?.copy.cancel();
    this.#attempts.delete(key);
    const mayHaveStaged = ["copying", "copied", "stopping", "syncing"].includes(before.phase);
    const plan = mayHaveStaged ? planCopy(store.view(), before) : undefined;
    if (plan === undefined) return;
    removePartialCopies(callNode, plan.target).catch((error: unknown) => {
      log.warn("cannot remove the partial copy of a failed move", {
        task: key,
        error: String(error),
      });
    });
  }

  async #perform(attempt: Attempt): Promise<void> {
    const { copy, job } = attempt;
    const { log, store } = this.#options;
    const finished = new AbortController();
    void this.#reportProgress(attempt, finished.signal);
    try {
      const kept =
        job.phase === "copying" ? await copy.copy() : await copy.sync(store.view(), job.taskId);
      log.info(`move: ${job.phase} finished`, { task: job.key });
      this.#write(attempt, (transaction) => {
        reportCopy(transaction, job, { copied: copy.volumes, ...kept });
        finishCopy(transaction, job);
      });
    } catch (error) {
      const reason = messageOf(error);
      log.warn(`move: ${job.phase} failed`, { task: job.key, error: reason });
      this.#write(attempt, (transaction) =>
        finishCopy(transaction, job, reason || "unknown error"),
      );
    } finally {
      finished.abort();
    }
  }

  async #reportProgress(attempt: Attempt, signal: AbortSignal): Promise<void> {
    const { copy, job } = attempt;
    for (;;) {
      await pause(this.#options.clock, progressIntervalMs, signal);
      if (signal.aborted) return;
      // The copy itself reports a target that does not respond.
      const progress = await copy.findProgress().catch(() => ({}));
      this.#write(attempt, (transaction) => reportCopy(transaction, job, progress));
    }
  }

  /** An attempt from an earlier period of leadership must not write. */
  #write(attempt: Attempt, change: (transaction: WriteTransaction) => void): void {
    if (this.#attempts.get(attempt.job.key) !== attempt) return;
    this.#options.store.batch((batch) => batch.update(change));
  }
}
