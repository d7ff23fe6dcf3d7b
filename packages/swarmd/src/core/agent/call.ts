// What the agent's core asks of a controller, and what it is told about it afterwards.
import type { ContainerStatus, PortStatus } from "@swarmkit/proto/types";

/** The controller's calls, as `shell/worker/executor/port.ts` explains them. */
export type ControllerCall =
  | "update"
  | "prepare"
  | "start"
  | "wait"
  | "shutdown"
  | "terminate"
  | "remove";

/** What the executor could see of the task when a call ended. */
export interface Observation {
  readonly container?: ContainerStatus | undefined;
  readonly ports?: PortStatus | undefined;
}

/** How a controller call ended. */
export type CallOutcome =
  | {
      readonly type: "done";
      /** Present when the call was `wait`. */
      readonly exit?: {
        readonly exitCode: number;
        readonly cause?: string | undefined;
        /** A shutdown of the engine or the host has stopped the task. */
        readonly isInterrupted?: boolean;
      };
      readonly observed?: Observation;
    }
  | {
      readonly type: "failed";
      readonly message: string;
      /** True when repeating the call may help. */
      readonly isRetryable: boolean;
      /** Only for `wait`: the task has failed its health check, and is still running. */
      readonly isUnhealthy?: boolean;
      readonly observed?: Observation;
    }
  | { readonly type: "cancelled" };
