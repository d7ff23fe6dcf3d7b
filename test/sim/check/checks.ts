// The invariants that are checked during a run, each at the earliest point where a violation is visible.

import type { Message, Snapshot } from "../../../packages/raft/src/index.ts";
import type { MemoryStorage } from "../../../packages/raft/src/storage.ts";
import type { Work } from "../../../packages/swarmd/src/core/replica/replica.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { LocalDisks } from "../machine/local-disks.ts";
import type { SimManager } from "../machine/manager.ts";
import { checkAutoscaling } from "./autoscale-check.ts";
import { BackupCheck } from "./backup-check.ts";
import { checkBudgets } from "./budget-check.ts";
import { CronCheck } from "./cron-check.ts";
import { DownNodeCheck } from "./down-node-check.ts";
import { GroupCheck } from "./group-check.ts";
import { checkImages } from "./image-check.ts";
import { LogCheck } from "./log-check.ts";
import { checkPlacement } from "./placement-check.ts";
import { ReleaseCheck } from "./release-check.ts";
import { StopCheck } from "./stop-check.ts";
import { StoreCheck } from "./store-check.ts";
import { TaskCheck } from "./task-check.ts";

/** The longest time that any client waits for a response. */
const answerMsMax = 60_000;

export class Checks {
  readonly log: LogCheck = new LogCheck();
  readonly store: StoreCheck;
  readonly disks: LocalDisks = new LocalDisks();
  readonly releases: ReleaseCheck = new ReleaseCheck();
  readonly backups: BackupCheck = new BackupCheck();
  readonly downNodes: DownNodeCheck = new DownNodeCheck();
  readonly groups: GroupCheck = new GroupCheck();
  readonly stops: StopCheck = new StopCheck();
  readonly #crons = new CronCheck();

  /** The index of the newest commit on any manager. */
  #lastIndex = 0;
  #skippedMs = 0;
  readonly #now: () => number;
  readonly #forgettable: { readonly index: number; readonly sinceMs: number }[] = [];

  /** `now` returns the simulation time, without clock skew. */
  constructor(now: () => number) {
    this.#now = now;
    this.store = new StoreCheck(new TaskCheck(() => now() + this.#skippedMs));
  }

  /** Time that all clocks skip counts toward a leader's timeouts. */
  sawSkip(spanMs: number): void {
    this.#skippedMs += spanMs;
  }

  sawStart(manager: SimManager, storage: MemoryStorage, snapshot: Snapshot | undefined): void {
    this.log.sawStart(manager.raftId, storage);
    this.store.sawStart(manager, snapshot);
  }

  sawWork(manager: SimManager, work: Work): void {
    this.log.sawWork(manager.raftId, manager.storage, work);
  }

  sawSent(manager: SimManager, message: Message): void {
    this.log.sawSent(manager.raftId, manager.storage, message);
  }

  sawCommit(manager: SimManager, commit: Commit): void {
    const isNew = commit.isRestored !== true && commit.index > this.#lastIndex;
    this.store.sawCommit(manager, commit);
    if (!isNew) return;
    this.#lastIndex = commit.index;
    checkBudgets(commit, manager.view());
    checkPlacement(commit, manager.view());
    checkAutoscaling(commit, this.#now());
    checkImages(commit, manager.view());
    this.backups.take(commit);
    this.downNodes.take(commit);
    this.groups.take(commit);
    this.stops.take(commit, manager.view());
    this.#crons.take(commit);
    this.releases.take(commit);
    for (const { object, table } of commit.events) {
      if (table === "task" && object.status.state === "RUNNING") this.disks.sawRunning(object);
    }
  }

  /**
   * Discards records up to this index, which no manager needs anymore, once responses in flight have had time to
   * arrive.
   */
  forget(index: number): void {
    this.#forgettable.push({ index, sinceMs: this.#now() });
    for (;;) {
      const [oldest] = this.#forgettable;
      if (oldest === undefined || this.#now() - oldest.sinceMs < answerMsMax) return;
      this.#forgettable.shift();
      this.log.forget(oldest.index);
      this.store.forget(oldest.index);
    }
  }

  sawApplied(manager: SimManager, index: number): void {
    this.log.sawApplied(manager.raftId, index);
  }

  sawSnapshotInstalled(manager: SimManager, snapshot: Snapshot): void {
    this.log.sawSnapshot(manager.raftId, snapshot);
    this.store.sawSnapshot(manager);
  }
}
