// Calls the Control API from the test process over a control socket. A call succeeds, is rejected, or has an unknown
// outcome, because a manager may apply a request and crash before it responds.
import type { DeepPartial, MessageName, MessageTypes } from "../../../packages/proto/gen/types.ts";
import {
  getCodec,
  type Method,
  type Services,
  services,
} from "../../../packages/proto/src/index.ts";
import { openConnection } from "../../../packages/swarmctl/src/client/connection.ts";
import type { Http2Connection } from "../../../packages/swarmctl/src/client/http2/http2-connection.ts";
import { type GrpcStatus, RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { callUnary } from "../../../packages/swarmctl/src/client/unary-call.ts";
import { describeError } from "../base/run.ts";

type Control = Services["Control"];
export type ControlMethod = keyof Control;
type ControlRequest<Name extends ControlMethod> = MessageTypes[Control[Name]["request"]];
type ControlResponse<Name extends ControlMethod> = MessageTypes[Control[Name]["response"]];

export type CallEnd<T> =
  | { readonly kind: "ok"; readonly value: T }
  /** The manager rejected the request and changed nothing. */
  | { readonly kind: "refused"; readonly status: GrpcStatus; readonly message: string }
  /** The request was never sent. */
  | { readonly kind: "not-sent"; readonly message: string }
  /** The request was sent, but it is unknown whether it took effect. */
  | { readonly kind: "unknown"; readonly message: string };

export interface ControlCallerOptions {
  readonly socketPath: string;
  /** The timeout for connecting and for each call. */
  readonly timeoutMs: number;
}

const replyBytesMax = 256 * 1024 * 1024;

/** Status codes that do not reveal whether the request took effect. */
const undecided: readonly GrpcStatus[] = [
  "UNAVAILABLE",
  "DEADLINE_EXCEEDED",
  "CANCELLED",
  "INTERNAL",
  "DATA_LOSS",
];

/** A control socket client that reconnects after losing its connection. It never retries a call. */
export class ControlCaller {
  readonly socketPath: string;
  readonly #timeoutMs: number;
  readonly #ended = new AbortController();
  #connection: Promise<Http2Connection> | undefined;
  #isLost = false;

  constructor({ socketPath, timeoutMs }: ControlCallerOptions) {
    this.socketPath = socketPath;
    this.#timeoutMs = timeoutMs;
  }

  /** Makes a call. Server and connection errors are returned, not thrown. */
  async call<Name extends ControlMethod>(
    name: Name,
    request: DeepPartial<ControlRequest<Name>>,
  ): Promise<CallEnd<ControlResponse<Name>>> {
    const end = await this.ask(services.Control[name], request);
    this.#isLost = end.kind === "unknown" || end.kind === "not-sent";
    return end as CallEnd<ControlResponse<Name>>;
  }

  /** Whether the last call got no response. */
  get isLost(): boolean {
    return this.#isLost;
  }

  /** Like `call`, for any gRPC service. A streaming method may return only one message. */
  async ask(method: Method, request: object): Promise<CallEnd<unknown>> {
    const codec = getCodec<MessageName>(method.request);
    const message = codec.encode(codec.create(request));
    let connection: Http2Connection;
    try {
      connection = await this.#connect();
    } catch (error) {
      return { kind: "not-sent", message: describeError(error) };
    }
    try {
      const reply = await callUnary(connection, {
        path: method.path,
        message,
        userAgent: "swarmkit-test",
        timeoutMs: this.#timeoutMs,
        replyBytesMax,
        signal: this.#ended.signal,
        socketPath: this.socketPath,
      });
      return { kind: "ok", value: getCodec<MessageName>(method.response).decode(reply) };
    } catch (error) {
      if (error instanceof RpcError && !undecided.includes(error.status)) {
        return { kind: "refused", status: error.status, message: error.message };
      }
      // Do not reuse an unresponsive connection.
      if (!(error instanceof RpcError)) this.#drop(connection);
      return { kind: "unknown", message: describeError(error) };
    }
  }

  /** Like `call`, but throws unless the call succeeds. */
  async must<Name extends ControlMethod>(
    name: Name,
    request: DeepPartial<ControlRequest<Name>>,
  ): Promise<ControlResponse<Name>> {
    const end = await this.call(name, request);
    if (end.kind === "ok") return end.value;
    throw new Error(`${name} on ${this.socketPath}: ${end.kind}: ${end.message}`);
  }

  close(): void {
    this.#ended.abort();
    this.#connection?.then((connection) => connection.destroy()).catch(() => undefined);
    this.#connection = undefined;
  }

  async #connect(): Promise<Http2Connection> {
    this.#connection ??= openConnection({
      socketPath: this.socketPath,
      timeoutMs: this.#timeoutMs,
      signal: this.#ended.signal,
    });
    const opening = this.#connection;
    try {
      const connection = await opening;
      if (!connection.isClosed) return connection;
    } catch (error) {
      if (this.#connection === opening) this.#connection = undefined;
      throw error;
    }
    if (this.#connection === opening) this.#connection = undefined;
    return await this.#connect();
  }

  #drop(connection: Http2Connection): void {
    connection.destroy();
    this.#connection = undefined;
  }
}
