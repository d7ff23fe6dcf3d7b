import type { RpcRequest, RpcResponse, UnaryRpc } from "@swarmkit/proto";
import type {
  CommitImageRequest,
  CommitImageResponse,
  DeepPartial,
  LeaveSwarmRequest,
  LeaveSwarmResponse,
  ListServicesInPagesRequest,
  ListTasksInPagesRequest,
  PushBlobHead,
  SearchLogsRequest,
  SearchLogsResponse,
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

/** The RPCs that `call` can make. */
export type ManagerMethod = UnaryRpc;
export type ManagerRequest<Name extends ManagerMethod> = RpcRequest<Name>;
export type ManagerResponse<Name extends ManagerMethod> = RpcResponse<Name>;

/** Whether a call can be repeated, because it changes nothing. */
export function isReadCall(name: ManagerMethod): boolean {
  return /^(?:Count|Find|Get|List)[A-Z]/.test(name);
}

/** The interface through which commands talk to a manager. `cancel` interrupts a stream even while it is idle. */
export interface ControlClient {
  /**
   * Makes a unary call. Omitted request fields have their protobuf defaults. Throws RpcError if the manager rejects the
   * request, and CliError if it is unreachable.
   */
  call<Name extends ManagerMethod>(
    name: Name,
    request: DeepPartial<ManagerRequest<Name>>,
  ): Promise<ManagerResponse<Name>>;
  /**
   * Lists tasks in display order, page by page. Throws like `call`. Go SwarmKit and older swarmd releases fail with
   * `UNIMPLEMENTED` before the first page. The timeout applies to each page.
   */
  listTasks(request: DeepPartial<ListTasksInPagesRequest>): AsyncIterable<TaskPage>;
  /** Lists services in name order. Otherwise like `listTasks`. */
  listServices(request: DeepPartial<ListServicesInPagesRequest>): AsyncIterable<ServicePage>;
  /** Streams a backup in chunks. Throws like `call`. The timeout applies to each chunk. */
  saveSnapshot(): AsyncIterable<SnapshotChunk>;
  /**
   * Streams task logs, with backpressure. Throws like `call`, and also at the end if some logs were unavailable. A
   * followed stream has no timeout.
   */
  subscribeLogs(
    request: DeepPartial<SubscribeLogsRequest>,
    cancel?: AbortSignal,
  ): AsyncIterable<SubscribeLogsMessage>;
  /** Searches the retained logs. Throws like `call`, and has no timeout. */
  searchLogs(
    request: DeepPartial<SearchLogsRequest>,
    cancel?: AbortSignal,
  ): AsyncIterable<SearchLogsResponse>;
  /**
   * Streams store events. The first message is empty and confirms that the watch is established. Throws like `call`,
   * and has no timeout.
   */
  watch(request: DeepPartial<WatchRequest>, cancel?: AbortSignal): AsyncIterable<WatchMessage>;
  /**
   * Sends a request to a node's Docker Engine and resolves when the response starts. Throws like `call` if there is no
   * response. An upgraded connection has no timeout.
   */
  callEngine(call: EngineCall, cancel?: AbortSignal): Promise<EngineReply>;
  /** Uploads a blob as a Zstandard stream. Throws like `call`, and has no timeout. */
  pushBlob(head: PushBlobHead, data: AsyncIterable<Uint8Array>): Promise<void>;
  /** Throws like `call`. It has no timeout, because the managers may still be copying blobs. */
  commitImage(request: DeepPartial<CommitImageRequest>): Promise<CommitImageResponse | undefined>;
  /**
   * Makes the connected node leave its swarm, whether it is a manager or a worker. Throws like `call`. It has its own
   * timeout, because tasks can be slow to stop.
   */
  leaveSwarm(
    request: DeepPartial<LeaveSwarmRequest>,
    timeoutMs: number,
  ): Promise<LeaveSwarmResponse>;
  /** Returns the status of the connected node, manager or worker. Undefined if the node does not respond. */
  findStatus(): Promise<NodeStatus | undefined>;
  /**
   * Returns the node ID of the manager in use, if it reports one. With `named`, that is the manager that the user named,
   * even if a context has moved to another.
   */
  findNodeId(which?: "named"): Promise<string | undefined>;
  /** Closes the connection, if it is open. */
  close(): void;
}
