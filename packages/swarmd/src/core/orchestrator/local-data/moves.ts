// Follows the move records, which clients and drains create, and advances each one whenever it may be able to continue.

import type { Task } from "@swarmkit/proto/types";
import { statusRecords } from "@swarmkit/spec/backups";
import { keyOfSlot } from "@swarmkit/spec/data-model";
import { findServiceOf } from "@swarmkit/spec/in-force";
import {
  isHeld,
  isMoveOver,
  leaderChangedError,
  listMoveTaskIds,
  type MoveRecord,
  moveRecords,
} from "@swarmkit/spec/local-data";
import { toMs } from "@swarmkit/spec/text";
import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import type { Millis } from "../../lib/time.ts";
import {
  changedKey,
  findRecord,
  findResource,
  listRecords,
  putRecord,
  removeRecord,
} from "../../records/records.ts";
import type { Batch, StoreEvent, WriteTransaction } from "../../store/types.ts";
import { listSharerIds } from "../budget.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";
import { type MoveStep, stepMove, withdraw } from "./move-steps.ts";

/** How long a finished move's record is kept for a client that is not waiting. */
const keptMs: Millis = 60 * 60_000;

export class Moves {
  readonly #restarts: RestartSupervisor;
  /** The IDs of the services and the source of each unfinished move, by key. */
  readonly #active = new Map<string, readonly string[]>();
  /** Tasks that may be held for a move whose record is gone. */
  readonly #orphans = new Set<string>();
  readonly #deadlines = new DeadlineQueue();

  constructor(restarts: RestartSupervisor) {
    this.#restarts = restarts;
  }

  /**
   * Aborts the moves that have not released their task, because the previous leader's transfers may still be running.
   * A drain simply requests its move again.
   */
  start(store: Batch, tasks: readonly Task[], now: Millis): void {
    for (const task of tasks) {
      if (isHeld(task)) this.#orphans.add(task.id);
    }
    for (const [key, move] of listRecords(store, moveRecords)) {
      this.#deadlines.set(key, now);
      if (isMoveOver(move) || move.phase === "requested" || move.phase === "starting") continue;
      const failed = { ...move, phase: "failed", error: leaderChangedError } as const;
      store.update((transaction) => {
        if (move.isDrain) removeRecord(transaction, moveRecords, key);
        else putRecord(transaction, moveRecords, key, failed);
      });
    }
  }

  observe(event: StoreEvent, now: Millis): void {
    const key = changedKey(event, moveRecords);
    if (key !== undefined && event.table === "resource") {
      this.#deadlines.set(key, now);
      const before = event.kind === "update" ? event.old : event.object;
      for (const taskId of listMoveTaskIds(moveRecords.read(before))) this.#orphans.add(taskId);
      return;
    }
    if (this.#active.size === 0) return;
    const { table, object } = event;
    const subjects = table === "task" ? [object.serviceId, object.nodeId] : [object.id];
    const concernsAll = table === "node" || changedKey(event, statusRecords) !== undefined;
    for (const [active, ids] of this.#active) {
      if (concernsAll || ids.some((id) => subjects.includes(id))) this.#deadlines.set(active, now);
    }
  }

  run(store: Batch, now: Millis): void {
    for (const taskId of this.#orphans) {
      store.update((transaction) => this.#withdrawOrphan(transaction, taskId, now));
    }
    this.#orphans.clear();
    for (const key of this.#deadlines.takeDue(now)) {
      this.#active.delete(key);
      store.update((transaction) => this.#advance(transaction, key, now));
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }

  #withdrawOrphan(transaction: WriteTransaction, taskId: string, now: Millis): void {
    const task = transaction.get("task", taskId);
    const service = task && transaction.get("service", task.serviceId);
    if (task === undefined || service === undefined || !isHeld(task)) return;
    const moves = [...listRecords(transaction, moveRecords).values()];
    if (moves.some((move) => !isMoveOver(move) && listMoveTaskIds(move).includes(taskId))) return;
    withdraw({ transaction, restarts: this.#restarts, service, now }, task);
  }

  /** Takes one step. The commit of the changed record triggers the next. */
  #advance(transaction: WriteTransaction, key: string, now: Millis): void {
    const move = findRecord(transaction, moveRecords, key);
    if (move === undefined) return;
    if (isMoveOver(move)) {
      this.#expire(transaction, key, move, now);
      return;
    }
    const tasks = listMoveTaskIds(move).flatMap((id) => transaction.get("task", id) ?? []);
    const sharerIds = listSharerIds(transaction, [
      move.serviceId,
      ...tasks.map((it) => it.serviceId),
    ]);
    this.#active.set(key, [move.sourceId, ...sharerIds]);
    const service = findServiceOf(transaction, move);
    const isValid = service && keyOfSlot(service, move.slot).toLowerCase() === key.toLowerCase();
    const phase = move.phase === "starting" ? "done" : "failed";
    const step: MoveStep = isValid
      ? stepMove({ transaction, restarts: this.#restarts, service, now }, move)
      : { changes: { phase, error: "the service was removed" } };
    if ("changes" in step)
      putRecord(transaction, moveRecords, key, endReturn({ ...move, ...step.changes }));
    else if (step.waitsUntil !== undefined) this.#deadlines.set(key, step.waitsUntil);
  }

  /** A drain's failed move is kept for as long as the drain lasts, so that it is not repeated forever. */
  #expire(transaction: WriteTransaction, key: string, move: MoveRecord, now: Millis): void {
    const { updatedAt } = findResource(transaction, moveRecords, key)?.meta ?? {};
    const expiresAt = toMs(updatedAt) + keptMs;
    const isDraining = transaction.get("node", move.sourceId)?.spec.availability === "DRAIN";
    if (move.isDrain && move.phase === "failed") {
      if (isDraining) this.#active.set(key, []);
      else removeRecord(transaction, moveRecords, key);
    } else if (expiresAt <= now) removeRecord(transaction, moveRecords, key);
    else this.#deadlines.set(key, expiresAt);
  }
}

/** To the user, a move that has turned back has failed, however its return ends. */
function endReturn(move: MoveRecord): MoveRecord {
  const { phase, error, returnReason } = move;
  if (returnReason === "" || !isMoveOver(move)) return move;
  const more = phase === "failed" ? `; moving it back failed too: ${error}` : "";
  return { ...move, phase: "failed", error: returnReason + more };
}
