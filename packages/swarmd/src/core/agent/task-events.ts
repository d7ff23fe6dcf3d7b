// The inputs and effects of a task machine.
import type { Task, TaskStatus } from "@swarmkit/proto/types";
import type { CallOutcome, ControllerCall } from "./call.ts";
import type { DependencyState } from "./dependencies.ts";

export type TaskInput =
  /** Starts the machine. Also sent when the task's dependencies may have arrived. */
  | { readonly type: "resume" }
  | { readonly type: "update"; readonly task: Task }
  /** The task is no longer assigned to this node: stop it and remove its resources. */
  | { readonly type: "remove" }
  | {
      readonly type: "call-finished";
      readonly call: ControllerCall;
      readonly outcome: CallOutcome;
    }
  /** The response to `drain`. */
  | { readonly type: "drained" }
  /** The task's container was observed running, regardless of what started it. */
  | { readonly type: "seen-running" }
  /** Runs a task that `isAtRest` again. Attempts are numbered from 1. */
  | { readonly type: "restart"; readonly attempt: number }
  /** Stops a restart that has not finished, so that the managers can replace the task. */
  | { readonly type: "abandon-restart" }
  | { readonly type: "tick" };

export type TaskEffect =
  | { readonly type: "call"; readonly call: ControllerCall; readonly task: Task }
  /** Aborts the call that is in flight. */
  | { readonly type: "cancel" }
  /** The task is about to stop: report when no node routes new connections to it. A response is not guaranteed. */
  | { readonly type: "drain" }
  /** The task or its status changed and must be persisted. */
  | { readonly type: "store"; readonly task: Task }
  | { readonly type: "report"; readonly status: TaskStatus }
  /** The task has been fully removed from the host, and the machine is finished. */
  | { readonly type: "removed" };

/**
 * Checks whether the dependencies that a call needs are available. After a host reboot, a prepared task still has its
 * container, but its volumes are not mounted yet.
 */
export type CheckDependencies = (task: Task, call: "prepare" | "start") => DependencyState;
