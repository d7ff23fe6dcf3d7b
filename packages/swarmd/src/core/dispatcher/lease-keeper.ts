// Grants the leases of fenced tasks while this manager is the leader, and ends the tasks whose leases have expired.
// Holders are stored, whereas deadlines are not: a new leader starts them again. docs/inside/fencing.md has the proof.
import type { GrantedLease, RenewLeasesRequest, RenewLeasesResponse } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { leaseExpiredError, leasesPerRequestMax } from "@swarmkit/spec/fencing";
import { stopMsMax } from "@swarmkit/spec/pods";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import {
  holdsLease,
  planLease,
  type SlotLease,
  slotLeases,
  waitMsMax,
} from "../local-data/slot-leases.ts";
import {
  changedKey,
  findRecord,
  findResource,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import { replaceAfterMsOf } from "../records/task-liveness.ts";
import type { Batch, Commit, ReadView, WriteTransaction } from "../store/types.ts";
import type { DispatcherStore } from "./leader-dispatcher.ts";
import { dispatcherStopped } from "./refusals.ts";

/** Added to the time that a task takes to stop, for draining its connections. */
const drainMarginMs: Millis = 15_000;

export interface LeaseStore extends DispatcherStore {
  /** If the batch runs, calls `done` once its writes are committed or lost. */
  batch(run: (batch: Batch) => void, done?: () => void): boolean;
}

export class LeaseKeeper {
  readonly #store: LeaseStore;
  readonly #now: () => Millis;
  /** By task ID, when the holder has certainly stopped. Undefined on a follower. */
  #deadlines: DeadlineQueue | undefined;
  /** By task ID, the last time at which a holder that was told to stop can renew. */
  readonly #stopBy = new Map<string, Millis>();
  /** When this leadership began, and when it last saw a change of a node's state. */
  #startedAt: Millis = 0;
  #nodesChangedAt: Millis = -Infinity;

  constructor(store: LeaseStore, now: () => Millis) {
    this.#store = store;
    this.#now = now;
  }

  /** Called when this manager becomes the leader. Its predecessor may have renewed any lease just now. */
  start(): void {
    this.#deadlines = new DeadlineQueue();
    this.#startedAt = this.#now();
    for (const [taskId, { waitMs }] of listRecords(this.#store.view(), slotLeases))
      this.#deadlines.set(taskId, this.#now() + waitMs);
  }

  stop(): void {
    this.#deadlines = undefined;
    this.#stopBy.clear();
  }

  handle({ events }: Commit): void {
    for (const event of events) {
      if (event.table === "node" && event.kind === "update")
        if (event.object.status.state !== event.old.status.state)
          this.#nodesChangedAt = this.#now();
      const taskId = changedKey(event, slotLeases);
      if (taskId === undefined) continue;
      this.#stopBy.delete(taskId);
      const lease = findRecord(this.#store.view(), slotLeases, taskId);
      if (lease === undefined) this.#deadlines?.delete(taskId);
      else this.#deadlines?.set(taskId, this.#now() + lease.waitMs);
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines?.next();
  }

  tick(): void {
    const now = this.#now();
    const due = this.#deadlines?.takeDue(now) ?? [];
    this.#store.batch((store) => {
      for (const taskId of due) {
        const untilMs = this.#findExtension(store, taskId, now);
        if (untilMs > now) this.#deadlines?.set(taskId, untilMs);
        else store.update((transaction) => expire(transaction, taskId, now));
      }
    });
  }

  /**
   * A lease that a restore has forgotten can be longer than the stored ones. Its node stops the task when it reconnects,
   * so the wait ends once every node has been back for a while, or when no lease can be left.
   */
  #findExtension(view: ReadView, taskId: string, now: Millis): Millis {
    const lease = findRecord(view, slotLeases, taskId);
    if (lease?.slot !== 0 || lease.nodeId !== "") return now;
    const areBack = view.find("node", { by: "all" }).every((it) => it.status.state === "READY");
    const untilMs = (areBack ? this.#nodesChangedAt : now) + lease.waitMs;
    return Math.min(untilMs, this.#startedAt + waitMsMax);
  }

  renew(
    request: RenewLeasesRequest,
    nodeId: string,
    done: (outcome: Outcome<RenewLeasesResponse>) => void,
  ): void {
    const { releasedTaskIds, taskIds } = request;
    if (Math.max(taskIds.length, releasedTaskIds.length) > leasesPerRequestMax) {
      done(refuse("invalid-argument", `a request can name at most ${leasesPerRequestMax} tasks`));
      return;
    }
    const confirm = (): void =>
      this.#store.readFresh((fresh) => done(fresh.ok ? this.#grant(taskIds, nodeId) : fresh));
    const isLeading =
      this.#deadlines !== undefined &&
      this.#store.batch((store) => changeHolders(store, request, nodeId), confirm);
    if (!isLeading) done(dispatcherStopped);
  }

  #grant(taskIds: readonly string[], nodeId: string): Outcome<RenewLeasesResponse> {
    const granted: GrantedLease[] = [];
    const isLeading = this.#store.batch((latest) => {
      for (const taskId of taskIds) {
        const lease = findSettled(this.#store.view(), latest, taskId);
        if (lease?.nodeId !== nodeId || this.#isOverdue(latest, taskId)) continue;
        this.#deadlines?.set(taskId, this.#now() + lease.waitMs);
        granted.push({ taskId, durationMs: lease.durationMs });
      }
    });
    return isLeading ? succeed({ granted }) : dispatcherStopped;
  }

  /** A node that cannot stop a task, for example because its engine hangs, must not keep the slot forever. */
  #isOverdue(view: ReadView, taskId: string): boolean {
    const task = view.get("task", taskId);
    if (task === undefined) return true;
    if (isWanted(task)) {
      this.#stopBy.delete(taskId);
      return false;
    }
    const stopBy = this.#stopBy.get(taskId) ?? this.#now() + stopMsMax(task) + drainMarginMs;
    this.#stopBy.set(taskId, stopBy);
    return stopBy < this.#now();
  }
}

/** Returns a committed lease that no pending write touches. Such a write could expire it after the grant. */
function findSettled(committed: ReadView, latest: ReadView, taskId: string): SlotLease | undefined {
  const stored = findResource(committed, slotLeases, taskId);
  const version = findResource(latest, slotLeases, taskId)?.meta.version.index;
  return stored && stored.meta.version.index === version ? slotLeases.read(stored) : undefined;
}

function changeHolders(store: Batch, request: RenewLeasesRequest, nodeId: string): void {
  for (const taskId of request.releasedTaskIds) {
    if (findRecord(store, slotLeases, taskId)?.nodeId === nodeId)
      store.update((transaction) => removeRecord(transaction, slotLeases, taskId));
  }
  let held: SlotLease[] | undefined;
  for (const taskId of request.taskIds) {
    const task = store.get("task", taskId);
    if (task?.nodeId !== nodeId || holdsLease(store, taskId)) continue;
    held ??= [...listRecords(store, slotLeases).values()];
    const lease = planLease(store, task, held);
    if (lease === undefined) continue;
    held.push(lease);
    store.update((transaction) => putRecord(transaction, slotLeases, taskId, lease));
  }
}

function expire(transaction: WriteTransaction, taskId: string, now: Millis): void {
  if (!holdsLease(transaction, taskId)) return;
  removeRecord(transaction, slotLeases, taskId);
  const task = transaction.get("task", taskId);
  if (task === undefined || isTerminal(task.status.state)) return;
  // With sticky volumes or `replace-after`, the slot waits for its node as it does without fencing.
  if (isWanted(task) && replaceAfterMsOf(transaction, task) > 0) return;
  const timestamp = toTimestamp(now);
  transaction.update("task", {
    ...task,
    status: {
      ...task.status,
      state: "FAILED",
      err: leaseExpiredError,
      timestamp,
      appliedAt: timestamp,
    },
  });
}
