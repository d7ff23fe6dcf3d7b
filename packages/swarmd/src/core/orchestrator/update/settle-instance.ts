import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { isHeld } from "@swarmkit/spec/stateful";
import { compareByCreation } from "../../model/task-time.ts";
import type { Batch } from "../../store/types.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";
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
  const newestFirst = wanted
    .filter(isRunning)
    .sort((left, right) => compareByCreation(right, left));
  const clean = newestFirst.find((candidate) => !isTaskDirtyIn(store, service, candidate));
  const kept = clean ?? newestFirst[0];
  const surplus = clean === undefined ? newestFirst : wanted;
  store.update((transaction) => {
    for (const other of surplus) {
      if (other.id !== kept?.id) setDesiredState(transaction, other.id, "SHUTDOWN");
    }
  });
}

function isRunning(task: Task): boolean {
  return task.status.state === "RUNNING" && isWanted(task);
}
