// HTTP/2 connections to a gRPC server, opened on demand.
//
// This replaces the grpc-js client, which hides two things: whether a failed call may have been executed, and, on the
// server, whether a request stream was completed or canceled. Node.js HTTP/2 sends end-of-stream before a cancellation
// unless the stream is waiting for trailers.

import { lookup as systemLookup } from "node:dns";
import {
  type ClientHttp2Session,
  connect as connectHttp2,
  constants,
  type OutgoingHttpHeaders,
} from "node:http2";
import { connect as connectPlain, type Socket } from "node:net";
import { checkServerIdentity, connect as connectTls, type PeerCertificate } from "node:tls";
import { systemClock } from "../../base/clock.ts";
import { splitHostPort } from "../../base/net/address.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { clientContextOf } from "../../tls/client-context.ts";
import { findServerFlaw } from "../../tls/peer-chain.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { askForHeaders } from "../header-answer.ts";
import { RpcError } from "../rpc-error.ts";
import { withLastAnswer } from "./last-answer.ts";
import { type CallListener, type CallOwner, RawCall } from "./raw-call.ts";

/** How to connect to and authenticate the server. */
export type Trust =
  /** The control socket, over unencrypted HTTP/2. */
  | { readonly kind: "local" }
  /** No verification. Used only to fetch the CA certificate, which is then checked against a token's digest. */
  | { readonly kind: "unverified" }
  /** The server must have a certificate for `serverName` from the swarm's CA. The client presents `identity` if set. */
  | {
      readonly kind: "swarm";
      readonly serverName: "swarm-manager" | "swarm-ca";
      readonly rootPem: string;
      readonly identity?: ServerIdentity | undefined;
      /** If set, the server must be this node. */
      readonly nodeId?: string | undefined;
    };

export interface CallOptions {
  /** Wall-clock deadline of the call, or Infinity for none. */
  readonly deadlineMs: number;
  /** True if the call sends more than one request. */
  readonly isStreaming: boolean;
  readonly metadata?: OutgoingHttpHeaders | undefined;
}

export interface ConnectionOptions {
  /** Flow control window of each call, in bytes. Defaults to HTTP/2's 64 KiB. */
  readonly callWindowBytes?: number;
}

/** Timeout for establishing the TCP connection, in milliseconds. */
const connectTimeoutMs = 20_000;
/**
 * Timeout for the TLS and HTTP/2 handshakes. It is long because a manager may have a whole swarm connecting at once.
 */
const readyTimeoutMs = 60_000;
/** After a call times out, the connection must answer a ping within this time, in milliseconds. */
const pingTimeoutMs = 2000;
/**
 * Idle time before TCP keepalive probes, in milliseconds. A server that drops the connection during a partition cannot
 * tell the client, whose streams would otherwise wait forever.
 */
const keepAliveDelayMs = 30_000;
/** The ping of a retired connection may be queued behind bulk data. */
const retiredPingTimeoutMs = 60_000;
/** Maximum number of concurrent calls on one connection, even if the server allows more. */
const callsMax = 900;
/** Maximum number of connections to one server. Together they can carry more calls than a swarm has agents. */
const connectionsMax = 100;
/**
 * Flow control window of a connection, in bytes. The HTTP/2 default is the same as for a single stream, so hundreds of
 * calls would compete for it on each round trip.
 */
const connectionWindowBytes = 1024 * 1024;
const minVersion = "TLSv1.2";
const lookup = withLastAnswer(systemLookup, systemClock);

/** A single connection and its calls. */
export class Connection implements CallOwner {
  /** Resolves when the connection is ready for calls. Rejects with an `RpcError` if it fails. */
  readonly ready: Promise<void>;
  /** Resolves when the TCP connection is established, even if the server is unresponsive. Rejects like `ready`. */
  readonly reached: Promise<void>;
  readonly #session: ClientHttp2Session;
  readonly #authority: string;
  readonly #scheme: string;
  #callCount = 0;
  #isReady = false;
  #isLeaving = false;
  #isSuspect = false;
  #lostReason: string | undefined;

  constructor(target: string, trust: Trust, { callWindowBytes = 65_535 }: ConnectionOptions = {}) {
    const socket = dial(target, trust);
    this.#scheme = trust.kind === "local" ? "http" : "https";
    this.#authority = trust.kind === "local" ? "localhost" : target;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.ready = promise;
    promise.catch(() => {});
    const reached = Promise.withResolvers<void>();
    this.reached = reached.promise;
    reached.promise.catch(() => {});
    const lose = (reason: string, cause?: Error): void => {
      this.#lostReason ??= reason;
      clearTimeout(timer);
      const error = new RpcError("unavailable", this.#lostReason, { cause });
      reject(error);
      reached.reject(error);
    };
    // These listeners must run before the HTTP/2 session's, so that failing calls can report why the socket closed.
    socket.on("error", (error) => lose(error.message, error));
    socket.on("close", () => lose(`the connection to ${target} was lost`));
    this.#session = connectHttp2("http://localhost", {
      createConnection: () => socket,
      settings: { enablePush: false, initialWindowSize: callWindowBytes },
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
    });
    const giveUp = (): void => this.#drop("the connection attempt timed out");
    let timer = setTimeout(giveUp, connectTimeoutMs);
    socket.once("connect", () => {
      clearTimeout(timer);
      timer = setTimeout(giveUp, readyTimeoutMs);
      socket.setKeepAlive(true, keepAliveDelayMs);
      reached.resolve();
    });
    // The server's SETTINGS frame shows that it speaks HTTP/2 and accepts calls.
    this.#session.once("remoteSettings", () => {
      clearTimeout(timer);
      this.#session.setLocalWindowSize(connectionWindowBytes);
      this.#isReady = true;
      resolve();
    });
    this.#session.on("goaway", () => {
      this.#isLeaving = true;
    });
    this.#session.on("error", (error) => lose(error.message, error));
    this.#session.on("close", () => lose(`the connection to ${target} was closed`));
  }

  get lostReason(): string | undefined {
    return this.#lostReason;
  }

  /** True if the connection is closed or no longer accepts new calls. */
  get isSpent(): boolean {
    return this.#isLeaving || this.#lostReason !== undefined || this.#session.closed;
  }

  /** True if the connection can take another call now. */
  get hasRoom(): boolean {
    if (!this.#isReady || this.isSpent) return false;
    const { maxConcurrentStreams = callsMax } = this.#session.remoteSettings;
    return this.#callCount < Math.min(callsMax, maxConcurrentStreams);
  }

  /** Starts a call. Requires `hasRoom`. */
  call(path: string, options: CallOptions, listener: CallListener): RawCall {
    const { deadlineMs, isStreaming, metadata } = options;
    const headers: OutgoingHttpHeaders = {
      ...(isStreaming ? metadata : askForHeaders(metadata)),
      ":method": "POST",
      ":scheme": this.#scheme,
      ":path": path,
      ":authority": this.#authority,
      "content-type": "application/grpc",
      te: "trailers",
      "user-agent": "swarmkit-typescript",
    };
    if (deadlineMs !== Infinity) headers["grpc-timeout"] = formatTimeout(deadlineMs - Date.now());
    const stream = this.#session.request(headers, {
      endStream: false,
      waitForTrailers: isStreaming,
    });
    this.#callCount += 1;
    return new RawCall(stream, this, listener, deadlineMs);
  }

  callEnded(): void {
    this.#callCount -= 1;
    if (this.#isLeaving && this.#callCount === 0) this.close();
  }

  suspect(timeoutMs: number = pingTimeoutMs): void {
    if (this.#isSuspect || this.isSpent) return;
    this.#isSuspect = true;
    const answerBy = systemClock.now() + timeoutMs;
    const cancelTimer = systemClock.setTimer(answerBy, () =>
      this.#drop("the server is not responding"),
    );
    this.#session.ping(() => {
      cancelTimer();
      this.#isSuspect = false;
    });
  }

  /** Sends a ping. A host that has lost the connection, for example in a reboot, responds with a reset. */
  probe(): void {
    if (this.#isReady && !this.isSpent) this.#session.ping(() => {});
  }

  /** Stops accepting new calls, and closes the connection once the current ones finish. */
  retire(): void {
    if (this.#callCount === 0) this.close();
    // No new calls will detect a dead connection, so check it now.
    else this.suspect(retiredPingTimeoutMs);
    this.#isLeaving = true;
  }

  /** Closes the connection and fails all its calls. */
  close(): void {
    this.#drop("the connection was closed");
  }

  #drop(reason: string): void {
    this.#lostReason ??= `no connection to ${this.#authority}: ${reason}`;
    this.#session.destroy(undefined, constants.NGHTTP2_CANCEL);
  }
}

/** Connections to one server. The pool opens another connection only when the existing ones are full. */
export class ConnectionPool {
  readonly #target: string;
  readonly #trust: Trust;
  readonly #options: ConnectionOptions;
  #connections: Connection[] = [];
  #dialing: Promise<void> | undefined;
  #isRetired = false;

  constructor(target: string, trust: Trust, options: ConnectionOptions = {}) {
    this.#target = target;
    this.#trust = trust;
    this.#options = options;
  }

  /** Whether all connections have been lost. The next call opens a new one. */
  get isLost(): boolean {
    return this.#connections.length > 0 && this.#connections.every(({ isSpent }) => isSpent);
  }

  /** Returns an existing connection that can take another call, if any. */
  find(): Connection | undefined {
    return this.#connections.find((connection) => connection.hasRoom);
  }

  /**
   * Starts a call, connecting if necessary. Rejects with an `RpcError` if connecting fails or the signal is aborted
   * first, in which case nothing was sent.
   */
  async open(
    path: string,
    options: CallOptions & { readonly signal?: AbortSignal | undefined },
    listener: CallListener,
  ): Promise<RawCall> {
    const { signal } = options;
    for (;;) {
      // On a busy host, the connection may complete after the deadline but before its timer fires.
      if (options.deadlineMs <= Date.now()) {
        throw new RpcError("unavailable", "deadline exceeded while connecting");
      }
      // Other calls that waited for the same connection may have filled it.
      const connection = this.find();
      if (connection !== undefined) return connection.call(path, options, listener);
      if (this.#isRetired) throw new RpcError("unavailable", "the connection was closed");
      const dialing = this.#dialing ?? this.#dial();
      await (signal ? orAborted(dialing, signal) : dialing).catch((error: unknown) => {
        if (!signal?.aborted) throw error;
      });
      if (signal?.aborted)
        throw new RpcError("aborted", "the call was canceled before it was sent");
    }
  }

  /** Connects if necessary. Resolves when the TCP connection is established, or rejects with an `RpcError`. */
  async reach(): Promise<void> {
    if (this.#connections.length === 0) this.#dial().catch(() => {});
    await this.#connections[0]?.reached;
  }

  /** Connects if there is no connection, and probes the existing ones. Failures surface on the next call. */
  prepare(): void {
    for (const connection of this.#connections) connection.probe();
    if (this.#connections.every(({ isSpent }) => isSpent)) this.#dial().catch(() => {});
  }

  /** Stops accepting new calls. Calls in progress continue. */
  retire(): void {
    this.#isRetired = true;
    for (const connection of this.#connections) connection.retire();
  }

  /** Closes all connections and stops accepting calls. */
  close(): void {
    this.#isRetired = true;
    for (const connection of this.#connections) connection.close();
  }

  #dial(): Promise<void> {
    this.#connections = this.#connections.filter(({ lostReason }) => lostReason === undefined);
    if (this.#connections.length >= connectionsMax) {
      return Promise.reject(new RpcError("resource-exhausted", "too many concurrent calls"));
    }
    const connection = new Connection(this.#target, this.#trust, this.#options);
    this.#connections.push(connection);
    const dialing = connection.ready.finally(() => {
      this.#dialing = undefined;
    });
    this.#dialing = dialing;
    return dialing;
  }
}

export function dial(target: string, trust: Trust, protocol = "h2"): Socket {
  const unixPath = /^unix:(?:\/\/)?(.+)$/.exec(target)?.[1];
  if (unixPath !== undefined) return connectPlain(unixPath);
  const address = splitHostPort(target);
  if (address === undefined) {
    throw new RpcError("invalid-argument", `${target} is not a valid address: use host:port`);
  }
  const { port } = address;
  const host = address.host || "localhost";
  if (trust.kind === "local") return connectPlain({ host, port });
  const common = { host, port, lookup, ALPNProtocols: [protocol], minVersion } as const;
  if (trust.kind === "unverified") {
    return connectTls({ ...common, servername: "swarm-ca", rejectUnauthorized: false });
  }
  const { serverName, rootPem, identity, nodeId } = trust;
  const own =
    identity === undefined
      ? { ca: rootPem }
      : { secureContext: clientContextOf(identity, rootPem) };
  const verify = (name: string, certificate: PeerCertificate): Error | undefined =>
    checkServerIdentity(name, certificate) ?? checkNode(certificate, nodeId);
  const proof = { servername: serverName, checkServerIdentity: verify };
  const socket = connectTls({ ...common, ...own, ...proof, rejectUnauthorized: false });
  socket.once("secureConnect", () => {
    const flaw = findServerFlaw(socket, rootPem, (certificate) => verify(serverName, certificate));
    if (flaw === undefined) return;
    // The HTTP/2 session starts on this same event and needs an intact socket. No call is sent before the server
    // responds, and that response is never read.
    process.nextTick(() => socket.destroy(flaw));
  });
  return socket;
}

function checkNode({ subject }: PeerCertificate, nodeId: string | undefined): Error | undefined {
  if (nodeId === undefined || subject.CN === nodeId) return undefined;
  return new Error(`a different node is running at this address: ${subject.CN}`);
}

/** Formats a gRPC timeout: at most eight digits and a unit. */
function formatTimeout(timeoutMs: number): string {
  const rounded = Math.max(1, Math.ceil(timeoutMs));
  return rounded < 1e8 ? `${rounded}m` : `${Math.min(99_999_999, Math.ceil(rounded / 1000))}S`;
}
