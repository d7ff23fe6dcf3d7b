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

/** One server stream of an agent, numbered by the shell; a number is never used again. */
export type StreamId = number;

/** Where an agent runs, as far as its manager knows. */
export interface Machine {
  readonly hostname: string;
  readonly address: string;
}

/** What the shell is to do, in this order. */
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
  /** `Dispatcher.answerSecret` has to be called for it, also when the driver gives nothing. */
  | {
      readonly kind: "ask-driver";
      readonly streamId: StreamId;
      readonly request: SecretRequest;
    }
  /** Two machines are one node, and this one gets no tasks: an operator has to hear of it. */
  | {
      readonly kind: "copy-found";
      readonly streamId: StreamId;
      readonly nodeId: string;
      readonly keeper: Machine;
      readonly copy: Machine;
    }
  /** The stream ends with this status; it is forgotten already, `closeStream` need not be called. */
  | {
      readonly kind: "close";
      readonly streamId: StreamId;
      readonly code: ApiCode;
      readonly message: string;
    };

export type DispatcherEffects = readonly DispatcherEffect[];

export interface OpenSessionInput {
  readonly streamId: StreamId;
  /** From the caller's certificate. */
  readonly nodeId: string;
  /** Host part of the address that the agent was seen at. */
  readonly address: string;
  /** The manager that has passed the call on; undefined when the agent is with the leader. */
  readonly forwardedBy?: string | undefined;
  /** Undefined: what is known of the node stays. */
  readonly description: NodeDescription | undefined;
  /** Session to resume; "" asks for a new one. */
  readonly sessionId: string;
}

/** A call within a session. */
export interface SessionCall {
  /** From the caller's certificate. */
  readonly nodeId: string;
  readonly sessionId: string;
}

export interface OpenAssignmentsInput extends SessionCall {
  readonly streamId: StreamId;
  /** Whole lists of tasks are for old agents, which call Dispatcher.Tasks. Without it: assignments. */
  readonly form?: "assignments" | "tasks";
}

export interface TaskStatusInput extends SessionCall {
  readonly updates: readonly UpdateTaskStatusRequestTaskStatusUpdate[];
}

/** What came of a `SecretRequest`. */
export interface SecretAnswer {
  /** The stream for which the driver was asked. */
  readonly streamId: StreamId;
  readonly taskId: string;
  readonly secretId: string;
  /** Undefined when there is none: the task then fails on its node. */
  readonly value: DriverValue | undefined;
}

export interface VolumeStatusInput extends SessionCall {
  readonly updates: readonly UpdateVolumeStatusRequestVolumeStatusUpdate[];
}

/** Ends a stream with a refusal. */
export function closeWith(streamId: StreamId, refusal: Refusal): DispatcherEffect {
  return { kind: "close", streamId, code: refusal.code, message: refusal.message };
}
