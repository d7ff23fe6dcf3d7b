import { getCodec, type Method } from "@swarmkit/proto";
import type { MessageName, MessageTypes } from "@swarmkit/proto/types";
import { RpcError } from "../rpc-error.ts";
import { answerOnce, ClientStream } from "./client-stream.ts";
import {
  type CallOptions,
  type ConnectionOptions,
  ConnectionPool,
  type Trust,
} from "./connection.ts";
import { type Conversation, openConversation } from "./conversation.ts";
import type { CallListener, RawCall } from "./raw-call.ts";
import { ResponseStream } from "./response-stream.ts";

export type { ClientStream } from "./client-stream.ts";
export type { Trust } from "./connection.ts";

/**
 * A client for one manager. It connects on demand and reconnects after a lost connection, but never retries a call.
 * Calls fail with `RpcError`.
 */
export class RpcClient {
  readonly #pool: ConnectionPool;

  /** `target` is `host:port` or `unix:PATH`. */
  constructor(target: string, trust: Trust, options?: ConnectionOptions) {
    this.#pool = new ConnectionPool(target, trust, options);
  }

  /** Connects without making a call; see `ConnectionPool.reach`. */
  reach(): Promise<void> {
    return this.#pool.reach();
  }

  async call<Q extends MessageName, R extends MessageName>(
    method: Method<Q, R>,
    request: MessageTypes[Q],
    options: { readonly timeoutMs: number },
  ): Promise<MessageTypes[R]> {
    const message = getCodec(method.request).encode(request);
    const answer = await this.callEncoded(method.path, message, options);
    return getCodec(method.response).decode(answer);
  }

  /** Like `call`, but with encoded messages. */
  async callEncoded(
    path: string,
    request: Uint8Array,
    { timeoutMs }: { readonly timeoutMs: number },
  ): Promise<Uint8Array> {
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
    const options = { deadlineMs: Date.now() + timeoutMs, isStreaming: false };
    const call = await this.#open(path, { ...options, timeoutMs }, answerOnce(resolve, reject));
    call.end(request);
    return await promise;
  }

  /** Yields the messages of a server stream. Aborting the signal cancels the stream without an error. */
  async *stream<Q extends MessageName, R extends MessageName>(
    method: Method<Q, R>,
    request: MessageTypes[Q],
    signal: AbortSignal,
  ): AsyncGenerator<MessageTypes[R], void, undefined> {
    const codec = getCodec(method.response);
    const messages = new ResponseStream();
    const options = { deadlineMs: Infinity, isStreaming: false, signal };
    const call = await this.#pool.open(method.path, options, messages).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
    if (call === undefined) return;
    messages.attach(call);
    const cancel = (): void => call.cancel();
    signal.addEventListener("abort", cancel, { once: true });
    try {
      call.end(getCodec(method.request).encode(request));
      for await (const message of messages) yield codec.decode(Buffer.from(message));
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      signal.removeEventListener("abort", cancel);
      call.cancel();
    }
  }

  /**
   * Opens a request stream. Without a timeout, it stays open until it is finished or canceled. Aborting the signal
   * cancels it. Messages are buffered until a connection is available.
   */
  openClientStream<Q extends MessageName, R extends MessageName>(
    method: Method<Q, R>,
    options: { readonly timeoutMs?: number; readonly signal?: AbortSignal } = {},
  ): ClientStream<MessageTypes[Q], MessageTypes[R]> {
    const { timeoutMs, signal } = options;
    const deadlineMs = timeoutMs === undefined ? Infinity : Date.now() + timeoutMs;
    const request = getCodec(method.request);
    const response = getCodec(method.response);
    return new ClientStream({
      encode: (message) => request.encode(message),
      decode: (bytes) => response.decode(bytes),
      signal,
      open: (listener) =>
        this.#open(method.path, { deadlineMs, isStreaming: true, timeoutMs }, listener),
    });
  }

  /** Opens a bidirectional stream, which stays open until both sides finish. Aborting the signal cancels it. */
  async converse<Q extends MessageName, R extends MessageName>(
    method: Method<Q, R>,
    signal: AbortSignal,
  ): Promise<Conversation<MessageTypes[Q], MessageTypes[R]>> {
    const request = getCodec(method.request);
    const response = getCodec(method.response);
    const conversation = await openConversation<MessageTypes[Q], MessageTypes[R]>({
      encode: (message) => request.encodeTransient(message),
      decode: (bytes) => response.decodeShared(bytes),
      open: (listener) =>
        this.#pool.open(method.path, { deadlineMs: Infinity, isStreaming: true, signal }, listener),
    });
    signal.addEventListener("abort", () => conversation.cancel(), { once: true });
    if (signal.aborted) conversation.cancel();
    return conversation;
  }

  close(): void {
    this.#pool.close();
  }

  /** Stops accepting new calls. Calls in progress continue unless the server is unresponsive. */
  retire(): void {
    this.#pool.retire();
  }

  /** Starts a call. Rejects if connecting times out. */
  #open(
    path: string,
    options: CallOptions & { readonly timeoutMs: number | undefined },
    listener: CallListener,
  ): Promise<RawCall> {
    const { timeoutMs } = options;
    if (timeoutMs === undefined || this.#pool.find() !== undefined) {
      return this.#pool.open(path, options, listener);
    }
    const signal = AbortSignal.timeout(timeoutMs);
    return this.#pool.open(path, { ...options, signal }, listener).catch((error: unknown) => {
      if (!signal.aborted) throw error;
      throw new RpcError("unavailable", "deadline exceeded while connecting");
    });
  }
}

/** Makes one call on a connection of its own. */
export async function callOnce<Q extends MessageName, R extends MessageName>(
  method: Method<Q, R>,
  request: MessageTypes[Q],
  options: { readonly address: string; readonly trust: Trust; readonly timeoutMs: number },
): Promise<MessageTypes[R]> {
  const client = new RpcClient(options.address, options.trust);
  return await client.call(method, request, options).finally(() => client.close());
}
