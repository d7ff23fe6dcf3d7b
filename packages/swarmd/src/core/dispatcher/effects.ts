import type {
  AssignmentsMessage,
  NodeDescription,
  SessionMessage,
  TasksMessage,
  UpdateTaskStatusRequestTaskStatusUpdate,
  UpdateVolumeStatusRequestVolumeStatusUpdate,
} from "@swarmkit/proto/types";
import type { ApiCode, Refusal } from "../lib/outcome.ts";
import type { DriverValue, SecretRequest } from "./driver-secrets.ts";

/** Identifies a server stream to an agent. The shell assigns the IDs and never reuses one. */
export type StreamId = number;

/** The machine on which an agent runs, as seen by the manager. */
export interface Machine {
  readonly hostname: string;
  readonly address: string;
}

/** Actions that the shell must perform, in order. */
export type DispatcherEffect =
  | {
      readonly kind: "session-message";
      readonly streamId: StreamId;
      readonly message: SessionMessage;
    }
  | {
      readonly kind: "assignments-message";
      readonly streamId: StreamId;
      readonly message: AssignmentsMessage;
    }
  | {
      readonly kind: "tasks-message";
      readonly streamId: StreamId;
      readonly message: TasksMessage;
    }
  /** Queries a secret driver. The shell must then call `Dispatcher.answerSecret`, even if the driver fails. */
  | {
      readonly kind: "request-secret";
      readonly streamId: StreamId;
      readonly request: SecretRequest;
    }
  /** Warns the operator that two machines share a node ID and that the clone gets no tasks. */
  | {
      readonly kind: "clone-found";
      readonly streamId: StreamId;
      readonly nodeId: string;
      readonly original: Machine;
      readonly clone: Machine;
    }
  /** Closes the stream with this status. The dispatcher has already dropped it, so `closeStream` need not be called. */
  | {
      readonly kind: "close";
      readonly streamId: StreamId;
      readonly code: ApiCode;
      readonly message: string;
    };

export type DispatcherEffects = readonly DispatcherEffect[];

export interface OpenSessionInput {
  readonly streamId: StreamId;
  /** Taken from the caller's certificate. */
  readonly nodeId: string;
  /** The agent's source IP address. */
  readonly address: string;
  /** The manager that forwarded the request, or undefined if the agent is connected directly to the leader. */
  readonly forwardedBy?: string | undefined;
  /** If undefined, the stored description is kept. */
  readonly description: NodeDescription | undefined;
  /** The session to resume, or "" to request a new one. */
  readonly sessionId: string;
}

/** A request made within a session. */
export interface SessionCall {
  /** Taken from the caller's certificate. */
  readonly nodeId: string;
  readonly sessionId: string;
}

export interface OpenAssignmentsInput extends SessionCall {
  readonly streamId: StreamId;
  /** "tasks" sends full task lists, for old agents that call Dispatcher.Tasks. Defaults to "assignments". */
  readonly form?: "assignments" | "tasks";
}

export interface TaskStatusInput extends SessionCall {
  readonly updates: readonly UpdateTaskStatusRequestTaskStatusUpdate[];
}

/** The result of a `SecretRequest`. */
export interface SecretAnswer {
  /** The stream for which the driver was queried. */
  readonly streamId: StreamId;
  readonly taskId: string;
  readonly secretId: string;
  /** Undefined if the driver returned no value. The task then fails on its node. */
  readonly value: DriverValue | undefined;
}

export interface VolumeStatusInput extends SessionCall {
  readonly updates: readonly UpdateVolumeStatusRequestVolumeStatusUpdate[];
}

/** Returns an effect that closes a stream with an error. */
export function closeWith(streamId: StreamId, refusal: Refusal): DispatcherEffect {
  return { kind: "close", streamId, code: refusal.code, message: refusal.message };
}
