// Requests a round's moves from the mover, and finds out how they have ended.
import type { Service, Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { keyOfSlot } from "@swarmkit/spec/data-model";
import { isMoveOver, leaderChangedError, moveRecords, newMove } from "@swarmkit/spec/local-data";
import { type RebalanceRecord, rebalanceRecords } from "@swarmkit/spec/placement";
import type { Millis } from "../../lib/time.ts";
import { findRecord, putRecord } from "../../records/records.ts";
import type { Batch, ReadView } from "../../store/types.ts";
import type { Move } from "./find-move.ts";

/** A move that waits for a budget or an image for longer than this would hold up every other rebalance. */
export const roundMsMax: Millis = 15 * 60_000;

export function requestMoves(
  store: Batch,
  service: Service,
  record: RebalanceRecord,
  moves: readonly Move[],
  now: Millis,
): void {
  store.update((transaction) => {
    for (const { target, task } of moves) {
      const move = {
        ...newMove,
        serviceId: service.id,
        slot: task.slot,
        targetId: target.id,
        leavesScratch: true,
      };
      putRecord(transaction, moveRecords, keyOfSlot(service, task.slot), move);
    }
    const slots = moves.map(({ task }) => task.slot).join(",");
    const movesCount = record.movesCount + moves.length;
    putRecord(transaction, rebalanceRecords, service.id, {
      ...record,
      slots,
      since: Math.floor(now),
      movesCount,
    });
  });
}

/** Returns the record after the round, or undefined while the round is in progress. */
export function concludeRound(
  store: Batch,
  service: Service,
  record: RebalanceRecord,
  now: Millis,
): RebalanceRecord | undefined {
  const isOverdue = now >= record.since + roundMsMax;
  let [isOver, reason, movesCount] = [true, "", record.movesCount];
  for (const slot of record.slots.split(",").map(Number)) {
    const key = keyOfSlot(service, slot);
    const move = findRecord(store, moveRecords, key) ?? {
      ...newMove,
      phase: "failed",
      error: "it was canceled",
    };
    const isMoving = !isMoveOver(move);
    const error =
      isMoving && isOverdue
        ? `it did not finish within ${roundMsMax / 60_000} minutes`
        : move.error;
    if (isMoving && isOverdue)
      store.update((transaction) => putRecord(transaction, moveRecords, key, { ...move, error }));
    // Until the old task has stopped, its resources are not free.
    const tasks = store.find("task", { by: "slot", serviceId: service.id, slot });
    // With start-first, the move is done just before the old task is told to stop.
    const hasBoth = tasks.filter(isWanted).length > 1;
    if (isMoving || hasBoth || tasks.some((task) => isStopping(store, task))) isOver = false;
    if (move.phase !== "done") movesCount -= 1;
    if (error !== "" && error !== leaderChangedError)
      reason ||= `the move of ${key} failed: ${error}`;
  }
  if (!isOver && !isOverdue) return undefined;
  return { ...record, slots: "", movesCount, ...(reason !== "" && { state: "failed", reason }) };
}

function isStopping(view: ReadView, task: Task): boolean {
  const isReachable = view.get("node", task.nodeId)?.status.state === "READY";
  return isReachable && !isWanted(task) && !isTerminal(task.status.state);
}
