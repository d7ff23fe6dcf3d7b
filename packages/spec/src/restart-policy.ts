// Accessors for a task's restart policy (swarmkit manager/orchestrator/restart).
import type { RestartPolicyRestartCondition, Task } from "@swarmkit/proto/types";
import { fromDuration } from "./duration.ts";
import { defaultRestartPolicy } from "./service-defaults.ts";

/** A task without a policy is always restarted. A policy without a condition means NONE. */
export function restartCondition(task: Task): RestartPolicyRestartCondition {
  return (task.spec.restart ?? defaultRestartPolicy).condition;
}

/** The delay in milliseconds between a task exiting and its replacement starting. */
export function restartDelay(task: Task): number {
  const delay = task.spec.restart?.delay ?? defaultRestartPolicy.delay;
  return delay === undefined ? 0 : fromDuration(delay);
}

/** The maximum number of restarts; 0 means unlimited. */
export function restartAttemptsMax(task: Task): number {
  return task.spec.restart?.maxAttempts ?? 0;
}

/** The window in milliseconds in which restarts are counted, or undefined if all restarts count. */
export function restartWindow(task: Task): number | undefined {
  const window = task.spec.restart?.window;
  const span = window === undefined ? 0 : fromDuration(window);
  return span > 0 ? span : undefined;
}
