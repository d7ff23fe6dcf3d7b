import type { Services } from "@swarmkit/proto";
import type {
  DeepPartial,
  LeaveSwarmRequest,
  LeaveSwarmResponse,
  ListServicesInPagesRequest,
  ListTasksInPagesRequest,
  MessageTypes,
  ServicePage,
  SnapshotChunk,
  SubscribeLogsMessage,
  SubscribeLogsRequest,
  TaskPage,
  WatchMessage,
  WatchRequest,
} from "@swarmkit/proto/types";
import type { EngineCall, EngineReply } from "./engine-call.ts";
import type { NodeStatus } from "./node-status.ts";

/**
 * SwarmKit's control API, the one call of its authority that is for people, and what our managers add: dry runs,
 * images and task counts.
 */
type Methods = Services["Control"] &
  Pick<Services["CA"], "GetUnlockKey"> &
  Services["DryRun"] &
  Services["Images"] &
  Pick<Services["Lists"], "CountTasks">;

/** The calls that a manager answers on its control socket. */
export type ManagerMethod = keyof Methods;

export type ManagerRequest<Name extends ManagerMethod> = MessageTypes[Methods[Name]["request"]];
export type ManagerResponse<Name extends ManagerMethod> = MessageTypes[Methods[Name]["response"]];

/** A manager, as commands see it. */
export interface ControlClient {
  /**
   * Makes one call. Parts of the request that are left out have the protocol's defaults. Throws
   * RpcError when the manager refuses, CliError when it cannot be asked.
   */
  call<Name extends ManagerMethod>(
    name: Name,
    request: DeepPartial<ManagerRequest<Name>>,
  ): Promise<ManagerResponse<Name>>;
  /**
   * Asks for tasks in the order in which they are shown. The iteration throws as a call does: `UNIMPLEMENTED` at its
   * begin where the manager is SwarmKit's or an older one of ours. The time limit is for each page.
   */
  listTasks(request: DeepPartial<ListTasksInPagesRequest>): AsyncIterable<TaskPage>;
  /** Asks for services by name, as `listTasks` does for tasks. */
  listServices(request: DeepPartial<ListServicesInPagesRequest>): AsyncIterable<ServicePage>;
  /**
   * Asks for a backup, which comes piece by piece. The iteration throws as a call does; the time limit is
   * for each piece.
   */
  saveSnapshot(): AsyncIterable<SnapshotChunk>;
  /**
   * Asks for output of tasks. The iteration throws as a call does, also at the end when some is missing. It is not
   * read ahead of its consumer, and there is no time limit while it is followed.
   */
  subscribeLogs(request: DeepPartial<SubscribeLogsRequest>): AsyncIterable<SubscribeLogsMessage>;
  /**
   * Asks to be told of changes. The first message is empty and says that nothing is missed from then on. The
   * iteration throws as a call does; there is no time limit.
   */
  watch(request: DeepPartial<WatchRequest>): AsyncIterable<WatchMessage>;
  /**
   * Asks the Docker engine of a node. Resolves when its answer begins; throws as a call does when there is none. An
   * upgraded connection has no time limit.
   */
  callEngine(call: EngineCall): Promise<EngineReply>;
  /**
   * Has the socket's own node leave its swarm, manager or not. Throws as a call does. It has a time limit of its own,
   * as tasks may take long to end.
   */
  leaveSwarm(
    request: DeepPartial<LeaveSwarmRequest>,
    timeoutMs: number,
  ): Promise<LeaveSwarmResponse>;
  /** What the socket's own node says of itself, be it a manager or not; undefined where it does not answer. */
  findStatus(): Promise<NodeStatus | undefined>;
  /** The id of the manager's own node, if it says it. */
  findNodeId(): Promise<string | undefined>;
  /** Ends the connection, if there is one. */
  close(): void;
}
