import type { Service } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { keyOfSlot } from "@swarmkit/spec/data-model";
import { isUnrouted } from "@swarmkit/spec/health";
import { isHeld, moveRecords } from "@swarmkit/spec/local-data";
import { compareByCreation } from "../../model/task-time.ts";
import { findRecord } from "../../records/records.ts";
import type { Batch } from "../../store/types.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";
import { isRunning } from "../task-health.ts";
import { setDesiredState } from "../writes.ts";

/**
 * Called when a task starts running, to leave only one running task in its slot. This completes a start-first
 * replacement, even if its updater is gone because the update was paused, the spec changed again or the leader changed.
 * If an up-to-date task is running, all others are stopped. Otherwise the newest running task is kept, along with any
 * tasks that are still starting.
 */
export function settleInstance(store: Batch, service: Service, taskId: string): void {
  const task = store.get("task", taskId);
  if (task === undefined || !isRunning(task)) return;
  const wanted = findInstanceTasks(store, instanceOf(task, service)).filter(
    (other) => isWanted(other) && !isHeld(other),
  );
  if (wanted.length < 2) return;
  // Creation times mislead if the leader's clock has been set back, or is behind that of an earlier leader.
  const move = findRecord(store, moveRecords, keyOfSlot(service, task.slot));
  const isArriving = move?.phase === "starting" || move?.taskId === taskId;
  const movedId = isArriving ? move?.taskId : undefined;
  const newestFirst = wanted
    .filter(isRunning)
    .sort(
      (left, right) =>
        Number(right.id === movedId) - Number(left.id === movedId) ||
        compareByCreation(right, left),
    );
  const clean = newestFirst.find((candidate) => !isTaskDirtyIn(store, service, candidate));
  const kept = clean ?? newestFirst[0];
  // A healthy task is not given up for an unhealthy one. The slot is settled when the health of either changes.
  if (kept !== undefined && isUnrouted(kept) && !newestFirst.every(isUnrouted)) return;
  const surplus = clean === undefined ? newestFirst : wanted;
  store.update((transaction) => {
    for (const other of surplus) {
      if (other.id !== kept?.id) setDesiredState(transaction, other.id, "SHUTDOWN");
    }
  });
}
