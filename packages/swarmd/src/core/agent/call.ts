// The calls that the agent's core makes to a task controller, and their results.
import type { ContainerStatus, PortStatus } from "@swarmkit/proto/types";

/** The controller's methods, documented in `shell/worker/executor/port.ts`. */
export type ControllerCall =
  | "update"
  | "prepare"
  | "start"
  | "restart"
  | "wait"
  | "awaitRecovery"
  | "shutdown"
  | "terminate"
  | "remove";

/** The task state that the executor observed when a call returned. */
export interface Observation {
  readonly container?: ContainerStatus | undefined;
  readonly ports?: PortStatus | undefined;
  readonly stopFailure?: string;
}

/** The result of a controller call. */
export type CallOutcome =
  | {
      readonly type: "done";
      /** Set for `wait`, and for `awaitRecovery` unless the task is healthy again. Set for `start` if the task has ended during its proof. */
      readonly exit?: {
        readonly exitCode: number;
        readonly cause?: string | undefined;
        /** True if the task stopped because the engine or the host shut down. */
        readonly isInterrupted?: boolean;
        readonly isHostFailure?: boolean;
      };
      readonly observed?: Observation;
    }
  | {
      readonly type: "failed";
      readonly message: string;
      /** True if a retry may succeed. */
      readonly isRetryable: boolean;
      /** Set only for `start` and `wait`: the task failed its health check or, after a host failure, its exit code is not known yet. */
      readonly isUnhealthy?: boolean;
      /** True if the task may have had a process. */
      readonly mayHaveRun?: boolean;
      readonly observed?: Observation;
    }
  | { readonly type: "cancelled" };
