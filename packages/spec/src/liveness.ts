import type { Service, Task, TaskState } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, taskStates } from "./task-state.ts";

/** Whether the orchestrator wants the task to run, now or soon, or to complete. */
export function isWanted({ desiredState }: Pick<Task, "desiredState">): boolean {
  return compareTaskStates(desiredState, "COMPLETE") <= 0;
}

/** The desired states for which `isWanted` is true. */
export const wantedTaskStates: readonly TaskState[] = taskStates.filter((desiredState) =>
  isWanted({ desiredState }),
);

/** Whether the task belongs in lists that hide old tasks. A job's task does until it has finished. */
export function isCurrent({ desiredState, status }: Task): boolean {
  return !isTerminal(desiredState === "COMPLETE" ? status.state : desiredState);
}

/** Whether the task belongs to the job's current iteration. */
export function isOfThisRun(task: Task, service: Service): boolean {
  return task.jobIteration?.index === service.jobStatus?.jobIteration.index;
}

/** Whether the task may have a container or a process that is running. */
export function mayBeRunning({ spec, status: { state } }: Task): boolean {
  return spec.container !== undefined && (state === "STARTING" || state === "RUNNING");
}
