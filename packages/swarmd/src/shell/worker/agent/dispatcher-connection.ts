import type {
  AnnounceShutdownRequest,
  AnnounceShutdownResponse,
  AssignmentsMessage,
  AssignmentsRequest,
  HeartbeatRequest,
  HeartbeatResponse,
  JudgeLeftoversRequest,
  JudgeLeftoversResponse,
  ReportCopiesRequest,
  ReportCopiesResponse,
  SessionMessage,
  SessionRequest,
  UpdateTaskStatusRequest,
  UpdateVolumeStatusRequest,
} from "@swarmkit/proto/types";
import type { ManagerFailure, ManagerFailureCode } from "../../../core/agent/manager-failure.ts";
import type { EndpointSource } from "../executor/port.ts";
import type { ExchangeConnection } from "./exchange-connection.ts";
import type { LogBrokerConnection } from "./log-broker-connection.ts";

/**
 * The agent's connection to one manager. Calls reject with a `DispatcherError`. They wait as long as the session is
 * alive, which the heartbeats determine.
 */
export interface DispatcherConnection extends EndpointSource {
  /** Resolves when the manager's host accepts the connection, and rejects if the connection fails. */
  readonly reached: Promise<void>;
  /** Lasts as long as the session. Aborting the signal cancels the RPC and ends the iteration. */
  session(request: SessionRequest, signal: AbortSignal): AsyncIterable<SessionMessage>;
  /** Aborting the signal cancels the RPC and ends the iteration. */
  assignments(request: AssignmentsRequest, signal: AbortSignal): AsyncIterable<AssignmentsMessage>;
  heartbeat(request: HeartbeatRequest): Promise<HeartbeatResponse>;
  updateTaskStatus(request: UpdateTaskStatusRequest): Promise<unknown>;
  updateVolumeStatus(request: UpdateVolumeStatusRequest): Promise<unknown>;
  /** Asks which tasks of other nodes should be removed. Managers without this RPC return `unimplemented`. */
  judgeLeftovers(request: JudgeLeftoversRequest): Promise<JudgeLeftoversResponse>;
  /** Reports all local volumes of this node. Managers without this RPC return `unimplemented`. */
  reportCopies(request: ReportCopiesRequest): Promise<ReportCopiesResponse>;
  announceShutdown(request: AnnounceShutdownRequest): Promise<AnnounceShutdownResponse>;
  readonly logs: LogBrokerConnection;
  /** Proxied Docker Engine requests. Managers without these RPCs return `unimplemented`. */
  readonly exchanges: ExchangeConnection;
  /** Cancels all RPCs on this connection. */
  close(): void;
}

/** Chooses a manager and connects to it. The agent calls this for each session. */
export type ConnectDispatcher = (signal: AbortSignal) => Promise<DispatcherConnection>;

/** An error returned by the dispatcher, or a failure to reach it. */
export class DispatcherError extends Error implements ManagerFailure {
  override readonly name = "DispatcherError";
  readonly code: ManagerFailureCode;

  constructor(code: ManagerFailureCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
