// A minimal gRPC client for the control API over a Unix socket or TLS. A full gRPC library would take longer to load than most
// commands take to run.
import { type Codec, getCodec, type Method, rpcs, services } from "@swarmkit/proto";
import type { DeepPartial, MessageName, MessageTypes } from "@swarmkit/proto/types";
import { version } from "../base/version.ts";
import { type ConnectOptions, openConnection } from "./connection.ts";
import { type ControlClient, isReadCall, type ManagerMethod } from "./control-client.ts";
import { readEngineReply, toEngineRequests } from "./engine-call.ts";
import type { Http2Connection } from "./http2/http2-connection.ts";
import { keepAwake } from "./keep-awake.ts";
import { leaveSwarm } from "./leave-swarm.ts";
import { readNodeStatus } from "./node-status.ts";
import { callStream, type StreamCall } from "./stream-call.ts";
import { callUnary } from "./unary-call.ts";

/** About twice the size of a list of 100,000 tasks. */
const defaultReplyBytesMax = 256 * 1024 * 1024;

/** Largest streamed message. Managers use the same limit between each other. */
const streamedBytesMax = 4 * 1024 * 1024;
/** For a request during which the leader reads pushed images from the backup repository. */
const imagesTimeoutMs = 3_600_000;
const keepaliveIntervalMs = 5000;
const silentIntervalsMax = 3;

export interface ClientOptions extends ConnectOptions {
  readonly replyBytesMax?: number;
  readonly keepaliveIntervalMs?: number;
}

/**
 * Creates a client that connects on the first call and reconnects after a lost connection. Calls share one connection.
 */
export function createGrpcClient(options: ClientOptions): ControlClient {
  const { socketPath, timeoutMs, signal, replyBytesMax = defaultReplyBytesMax } = options;
  const { close, open } = shareConnection(options);
  const call = async (name: ManagerMethod, request: object): Promise<unknown> => {
    const method = rpcs[name];
    const requestCodec = getCodec<MessageName>(method.request);
    const message = requestCodec.encode(requestCodec.create(request));
    const send = (connection: Http2Connection): Promise<Uint8Array> =>
      callUnary(connection, {
        path: method.path,
        message,
        userAgent: `swarmctl/${version}`,
        timeoutMs: name === "RecreateServices" ? Math.max(timeoutMs, imagesTimeoutMs) : timeoutMs,
        replyBytesMax,
        signal,
        socketPath,
      });
    const isEarly = options.isThroughSsh === true && isReadCall(name);
    const reply = await (isEarly ? sendEarly(open, send) : send(await open()));
    return getCodec<MessageName>(method.response).decode(reply);
  };
  async function* stream<Q extends MessageName, R extends MessageName>(
    { path, request, response }: Method<Q, R>,
    parts: DeepPartial<MessageTypes[Q]>,
    limits: Pick<StreamCall, "replyBytesMax" | "signal" | "timeoutMs">,
    following?: AsyncIterable<DeepPartial<MessageTypes[Q]>>,
  ): AsyncGenerator<MessageTypes[R], void, undefined> {
    const codec = getCodec(request);
    const message = codec.encode(codec.create(parts));
    const userAgent = `swarmctl/${version}`;
    const more = following && encodeAll(codec, following);
    const sent = { path, message, userAgent, socketPath, ...limits, ...(more && { more }) };
    for await (const reply of callStream(await open(), sent)) {
      yield getCodec(response).decodeShared(reply);
    }
  }
  const ofPages = { signal, timeoutMs, replyBytesMax };
  const ofPieces = (isEndless = false, cancel?: AbortSignal) => ({
    signal: cancel === undefined ? signal : AbortSignal.any([signal, cancel]),
    timeoutMs: isEndless ? Infinity : timeoutMs,
    replyBytesMax: streamedBytesMax,
  });
  return {
    call: call as ControlClient["call"],
    saveSnapshot: () => stream(services.Backup.SaveSnapshot, {}, ofPieces()),
    subscribeLogs: (request, cancel) =>
      stream(services.Logs.SubscribeLogs, request, ofPieces(request.options?.follow, cancel)),
    searchLogs: (request, cancel) => stream(rpcs.SearchLogs, request, ofPieces(true, cancel)),
    listTasks: (request) => stream(services.Lists.ListTasksInPages, request, ofPages),
    listServices: (request) => stream(services.Lists.ListServicesInPages, request, ofPages),
    watch: (request, cancel) =>
      withKeepalive(open, options, stream(services.Watch.Watch, request, ofPieces(true, cancel))),
    callEngine: async (engineCall, cancel) => {
      const { first, more } = toEngineRequests(engineCall);
      const limits = ofPieces(engineCall.input !== undefined || engineCall.isTransfer, cancel);
      return await readEngineReply(stream(services.Engines.CallEngine, first, limits, more));
    },
    pushBlob: async (head, data) => {
      await finish(stream(services.Blobs.PushBlob, { head }, ofPieces(true), toDataMessages(data)));
    },
    commitImage: (request) =>
      finish(stream(services.PushedImages.CommitImage, request, ofPieces(true))),
    leaveSwarm: (request, limitMs) => leaveSwarm(options, request, limitMs),
    findStatus: () => readNodeStatus(socketPath),
    findNodeId: async () => (await readNodeStatus(socketPath))?.nodeId,
    close,
  };
}

type Open = (onAttempt?: (connection: Http2Connection) => void) => Promise<Http2Connection>;

/**
 * Saves a round trip on a new connection, by sending a read before the server has spoken. If the server turns out to
 * need TLS, the read is sent again.
 */
async function sendEarly<T>(
  open: Open,
  send: (connection: Http2Connection) => Promise<T>,
): Promise<T> {
  const replies = new Map<Http2Connection, Promise<T>>();
  const opened = await open((attempt) => {
    const reply = send(attempt);
    replies.set(attempt, reply);
    // `open` explains why an attempt has failed.
    reply.catch(() => undefined);
  });
  return await (replies.get(opened) ?? send(opened));
}

/** A watch has no timeout, so only a ping can distinguish a quiet swarm from a dead connection. */
async function* withKeepalive<T>(
  open: () => Promise<Http2Connection>,
  options: ClientOptions,
  messages: AsyncIterable<T>,
): AsyncGenerator<T, void, undefined> {
  const connection = await open();
  // Only Go SwarmKit uses TLS on its control socket, and it treats frequent pings as an attack.
  if (connection.isEncrypted && options.dial === undefined) return yield* messages;
  const stop = startKeepalive(connection, options.keepaliveIntervalMs ?? keepaliveIntervalMs);
  try {
    yield* messages;
  } finally {
    stop();
  }
}

const connectionErrors = new WeakSet<Error>();

/** Whether a call failed before there was a connection to send it on. */
export function wasNotSent(error: unknown): boolean {
  return error instanceof Error && connectionErrors.has(error);
}

function shareConnection(options: ClientOptions): {
  readonly open: Open;
  readonly close: () => void;
} {
  const { isThroughSsh = false } = options;
  let connection: Promise<Http2Connection> | undefined;
  // The next call reconnects.
  const forget = (): void => {
    connection = undefined;
  };
  const open: Open = async (onAttempt) => {
    connection ??= openConnection(options, onAttempt).then(
      (opened) => {
        void opened.closed.then(forget);
        return opened;
      },
      (error: unknown) => {
        forget();
        if (error instanceof Error) connectionErrors.add(error);
        throw error;
      },
    );
    const opened = await connection;
    if (isThroughSsh) keepAwake(opened);
    return opened;
  };
  const close = (): void => {
    // A connection error was already reported by the call that triggered it.
    connection?.then((opened) => opened.destroy()).catch(() => undefined);
  };
  return { close, open };
}

async function* encodeAll<T>(
  codec: Codec<T>,
  messages: AsyncIterable<DeepPartial<T>>,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const message of messages) yield codec.encode(codec.create(message));
}

async function* toDataMessages(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<{ readonly data: Uint8Array }, void, undefined> {
  for await (const data of chunks) yield { data };
}

/** Returns the last response. */
async function finish<T>(responses: AsyncIterable<T>): Promise<T | undefined> {
  let last: T | undefined;
  for await (const response of responses) last = response;
  return last;
}

/**
 * Pings a silent connection, and closes it if it stays silent, so that the next call reconnects. Intervals are counted
 * instead of time, because a suspended client has had no chance to read. Returns a stop function.
 */
function startKeepalive(connection: Http2Connection, intervalMs: number): () => void {
  let { receivedBytes } = connection;
  let silentIntervals = 0;
  const timer = setInterval(() => {
    silentIntervals = connection.receivedBytes === receivedBytes ? silentIntervals + 1 : 0;
    receivedBytes = connection.receivedBytes;
    if (silentIntervals > silentIntervalsMax) connection.destroy();
    else if (silentIntervals === 1 && !connection.isClosed) connection.ping();
  }, intervalMs).unref();
  return () => clearInterval(timer);
}
