// A fake manager client that responds through the test's handlers and records every request.

import { buffer } from "node:stream/consumers";
import { zstdDecompressSync } from "node:zlib";
import type { Method } from "@swarmkit/proto";
import { type Codec, getCodec, rpcs } from "@swarmkit/proto";
import type {
  CommitImageRequest,
  DeepPartial,
  LeaveSwarmResponse,
  ListServicesInPagesRequest,
  ListTasksInPagesRequest,
  Message,
  MessageName,
  MessageTypes,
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
import type {
  ControlClient,
  ManagerMethod,
  ManagerRequest,
  ManagerResponse,
} from "../client/control-client.ts";
import type { EngineCall, EngineReply } from "../client/engine-call.ts";
import type { NodeStatus } from "../client/node-status.ts";
import { RpcError } from "../client/rpc-error.ts";

/** Handlers for Control API methods. A method without a handler fails with UNIMPLEMENTED. */
export type ControlHandlers = {
  readonly [Name in ManagerMethod]?: (
    request: ManagerRequest<Name>,
  ) => DeepPartial<ManagerResponse<Name>>;
};

/** An object body is sent as JSON. */
export interface FakeEngineReply {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | object;
}

/** Handlers for all of the manager's APIs. */
export interface Handlers extends ControlHandlers {
  readonly listTasks?: (request: ListTasksInPagesRequest) => Iterable<DeepPartial<TaskPage>>;
  readonly listServices?: (
    request: ListServicesInPagesRequest,
  ) => Iterable<DeepPartial<ServicePage>>;
  readonly saveSnapshot?: () => Iterable<DeepPartial<SnapshotChunk>>;
  readonly subscribeLogs?: (
    request: SubscribeLogsRequest,
  ) => AsyncIterable<DeepPartial<SubscribeLogsMessage>>;
  readonly searchLogs?: (
    request: SearchLogsRequest,
  ) => AsyncIterable<DeepPartial<SearchLogsResponse>>;
  readonly watch?: (request: WatchRequest) => AsyncIterable<DeepPartial<WatchMessage>>;
  /** Handles a Docker Engine request. `input` is the complete request body. */
  readonly callEngine?: (
    call: EngineCall,
    input: string,
  ) => FakeEngineReply | Promise<FakeEngineReply>;
  /** `data` is decompressed. */
  readonly pushBlob?: (head: PushBlobHead, data: Buffer) => void;
  readonly commitImage?: (request: CommitImageRequest) => void;
  readonly leaveSwarm?: (force: boolean) => DeepPartial<LeaveSwarmResponse>;
  /** The manager's node ID. */
  readonly nodeId?: string;
  /** The status that the local node reports. */
  readonly status?: NodeStatus;
}

export interface Call {
  readonly method: ManagerMethod;
  readonly request: object;
}

export interface FakeClient extends ControlClient {
  /** Every call, in order. */
  readonly calls: readonly Call[];
  readonly isClosed: () => boolean;
}

/** Creates a client that round-trips requests and responses through the real codecs. */
export function fakeClient(handlers: Handlers): FakeClient {
  const calls: Call[] = [];
  let isClosed = false;
  const call = async (name: ManagerMethod, parts: object): Promise<unknown> => {
    const method = rpcs[name];
    const request = transfer(getCodec<MessageName>(method.request), parts);
    // Only the handler gets the intent, which would clutter every expected request.
    const { $unknown: _, ...fields } = request as Message;
    calls.push({ method: name, request: fields });
    const handler = handlers[name] as ((request: object) => object) | undefined;
    if (handler === undefined) throw new RpcError("UNIMPLEMENTED", `${name} is not built yet`);
    return transfer(getCodec<MessageName>(method.response), await handler(request));
  };
  async function* listTasks(
    parts: DeepPartial<ListTasksInPagesRequest>,
  ): AsyncGenerator<TaskPage, void, undefined> {
    const { listTasks: handler } = handlers;
    if (handler === undefined) throw new RpcError("UNIMPLEMENTED", "pages are not built yet");
    const request = transfer(getCodec("ListTasksInPagesRequest"), parts) as ListTasksInPagesRequest;
    for (const page of handler(request)) yield transfer(getCodec("TaskPage"), page) as TaskPage;
  }
  async function* listServices(
    parts: DeepPartial<ListServicesInPagesRequest>,
  ): AsyncGenerator<ServicePage, void, undefined> {
    const { listServices: handler } = handlers;
    if (handler === undefined) throw new RpcError("UNIMPLEMENTED", "pages are not built yet");
    const request = transfer(getCodec("ListServicesInPagesRequest"), parts);
    for (const page of handler(request as ListServicesInPagesRequest)) {
      yield transfer(getCodec("ServicePage"), page) as ServicePage;
    }
  }
  async function* saveSnapshot(): AsyncGenerator<SnapshotChunk, void, undefined> {
    const { saveSnapshot: handler } = handlers;
    if (handler === undefined) throw new RpcError("UNIMPLEMENTED", "backups are not built yet");
    const codec = getCodec("SnapshotChunk");
    for (const parts of handler()) yield codec.decode(codec.encode(codec.create(parts)));
  }
  return {
    calls,
    listTasks,
    listServices,
    saveSnapshot,
    watch: fakeStream(rpcs.Watch, () => handlers.watch, "watching is not built yet"),
    subscribeLogs: fakeStream(
      rpcs.SubscribeLogs,
      () => handlers.subscribeLogs,
      "logs are not built yet",
    ),
    searchLogs: fakeStream(rpcs.SearchLogs, () => handlers.searchLogs, "unknown method"),
    callEngine: async (engineCall) => {
      if (handlers.callEngine === undefined) {
        throw new RpcError("UNIMPLEMENTED", "calls of engines are not built yet");
      }
      return await answerAsEngine(engineCall, handlers.callEngine);
    },
    ...fakeImageCalls(handlers),
    leaveSwarm: async (request) => {
      const { leaveSwarm } = handlers;
      if (leaveSwarm === undefined) throw new RpcError("UNIMPLEMENTED", "leaving is not built yet");
      return getCodec("LeaveSwarmResponse").create(leaveSwarm(request.force === true));
    },
    findStatus: async () => handlers.status,
    findNodeId: async () => handlers.nodeId,
    isClosed: () => isClosed,
    call: call as ControlClient["call"],
    close: () => {
      isClosed = true;
    },
  };
}

function fakeImageCalls(handlers: Handlers): Pick<ControlClient, "commitImage" | "pushBlob"> {
  return {
    pushBlob: async (head, data) => {
      const bytes = zstdDecompressSync(await buffer(data));
      handlers.pushBlob?.(head, bytes);
    },
    commitImage: async (request) =>
      void handlers.commitImage?.(getCodec("CommitImageRequest").create(request)),
  };
}

async function answerAsEngine(
  call: EngineCall,
  answer: NonNullable<Handlers["callEngine"]>,
): Promise<EngineReply> {
  const input: Uint8Array[] = [];
  for await (const bytes of call.input ?? []) input.push(bytes);
  const reply = await answer(call, Buffer.concat(input).toString());
  const { status = 200, headers = {}, body = "" } = reply;
  const isPlain = typeof body === "string" || body instanceof Uint8Array;
  async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
    yield Buffer.from(isPlain ? body : JSON.stringify(body));
  }
  return { status, headers, body: read() };
}

function transfer(codec: Codec<unknown>, parts: object): object {
  return codec.decode(codec.encode(codec.create(parts))) as object;
}

function fakeStream<Q extends MessageName, R extends MessageName>(
  method: Method<Q, R>,
  findHandler: () =>
    | ((request: MessageTypes[Q]) => AsyncIterable<DeepPartial<MessageTypes[R]>>)
    | undefined,
  unimplemented: string,
): (parts: DeepPartial<MessageTypes[Q]>) => AsyncIterable<MessageTypes[R]> {
  return async function* (parts) {
    const handler = findHandler();
    if (handler === undefined) throw new RpcError("UNIMPLEMENTED", unimplemented);
    const [requests, responses] = [getCodec(method.request), getCodec(method.response)];
    for await (const message of handler(requests.decode(requests.encode(requests.create(parts))))) {
      yield responses.decode(responses.encode(responses.create(message)));
    }
  };
}
