import type { Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted } from "@swarmkit/spec";
import type { ReadView, WriteTransaction } from "../../store/types.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { setDesiredState } from "../writes.ts";
import { isPlaced } from "./task-places.ts";

/**
 * Returns the slot's up-to-date, non-terminal task, if it has one. Prefers the most advanced task, so that a rollback
 * keeps a task that never stopped running.
 */
export function findReusable(
  view: ReadView,
  service: Service,
  tasks: readonly Task[],
): Task | undefined {
  return tasks
    .filter((task) => isWanted(task) && !isTerminal(task.status.state))
    .filter((task) => !isTaskDirtyIn(view, service, task))
    .sort(
      (left, right) =>
        compareTaskStates(right.desiredState, left.desiredState) ||
        compareTaskStates(right.status.state, left.status.state),
    )[0];
}

/** Shuts down all of a slot's active tasks except `kept`. */
export function shutDownOthers(
  transaction: WriteTransaction,
  tasks: readonly Task[],
  kept: Task,
): void {
  for (const task of tasks) {
    if (task.id !== kept.id && isWanted(task)) setDesiredState(transaction, task.id, "SHUTDOWN");
  }
}

/**
 * Returns a slot's outdated start-first tasks that are still unscheduled. Stopping them loses nothing, and they would
 * otherwise compete with the newer version for capacity.
 */
export function findOvertaken(
  view: ReadView,
  service: Service,
  tasks: readonly Task[],
): readonly Task[] {
  if (!tasks.some(isPlaced)) return [];
  return tasks.filter((task) => !isPlaced(task) && isTaskDirtyIn(view, service, task));
}
