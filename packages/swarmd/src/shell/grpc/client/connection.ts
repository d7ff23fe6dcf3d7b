// HTTP/2 connections to a gRPC server, made when a call wants one.
//
// Of our own, because two things must be known that grpc-js does not tell: whether a failed call can
// have been executed, and, to the server, whether a stream of requests ended or was given up. Node's
// HTTP/2 says first that the stream has ended when it is cancelled, unless trailers are awaited.
import {
  type ClientHttp2Session,
  connect as connectHttp2,
  constants,
  type OutgoingHttpHeaders,
} from "node:http2";
import { connect as connectPlain, type Socket } from "node:net";
import {
  checkServerIdentity,
  connect as connectTls,
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
} from "node:tls";
import { systemClock } from "../../base/clock.ts";
import { findServerFlaw } from "../../tls/peer-chain.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { askForHeaders } from "../header-answer.ts";
import { RpcError } from "../rpc-error.ts";
import { type CallListener, type CallOwner, RawCall } from "./raw-call.ts";

/** How to reach and trust the other end. */
export type Trust =
  /** The control socket in plain HTTP/2. */
  | { readonly kind: "local" }
  /** Nothing is verified: only to fetch a root certificate, which a token's digest then proves. */
  | { readonly kind: "unverified" }
  /** The server must prove `serverName` under the swarm's root; we show a certificate if we have one. */
  | {
      readonly kind: "swarm";
      readonly serverName: "swarm-manager" | "swarm-ca";
      readonly rootPem: string;
      readonly identity?: ServerIdentity | undefined;
      /** Nobody but this node will do; any that proves the name when absent. */
      readonly nodeId?: string | undefined;
    };

export interface CallOptions {
  /** Wall-clock time at which the call is given up; Infinity for never. */
  readonly deadlineMs: number;
  /** True when more than one request is sent. */
  readonly isStreaming: boolean;
  readonly metadata?: OutgoingHttpHeaders | undefined;
}

export interface ConnectionOptions {
  /** What may be on its way for each call, and wait here for a slow reader, in bytes. Default: HTTP/2's 64 KiB. */
  readonly callWindowBytes?: number;
}

/** A connection that the other machine has not taken after this time is given up, in milliseconds. */
const connectTimeoutMs = 20_000;
/** The same for one that is taken and not ready: a manager that a whole swarm turns to answers one after the other. */
const readyTimeoutMs = 60_000;
/** A connection on which a call waited in vain must answer within this time, in milliseconds. */
const pingTimeoutMs = 2000;
/** Calls at once on one connection, whatever the other end allows. */
const callsMax = 900;
/** Connections to one server; together they carry more calls than a swarm has agents. */
const connectionsMax = 100;
/**
 * What may be on its way for all calls of a connection, in bytes. By HTTP/2 it is as little as for one of them, and hundreds would
 * take turns with each round trip.
 */
const connectionWindowBytes = 1024 * 1024;
const minVersion = "TLSv1.2";

/** One connection, and the calls on it. */
export class Connection implements CallOwner {
  /** Resolves when calls can be made; rejects with an `RpcError` when none ever can. */
  readonly ready: Promise<void>;
  /** Resolves when the other machine has taken the connection, whatever its program does; rejects as `ready`. */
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
    // Before the session's own listeners: its streams ask for the reason.
    socket.on("error", (error) => lose(error.message, error));
    socket.on("close", () => lose(`the connection to ${target} is lost`));
    this.#session = connectHttp2("http://localhost", {
      createConnection: () => socket,
      settings: { enablePush: false, initialWindowSize: callWindowBytes },
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
    });
    const giveUp = (): void => this.#drop("it did not get ready in time");
    let timer = setTimeout(giveUp, connectTimeoutMs);
    socket.once("connect", () => {
      clearTimeout(timer);
      timer = setTimeout(giveUp, readyTimeoutMs);
      reached.resolve();
    });
    // With its settings the other end shows that it speaks HTTP/2 and takes calls.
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
    this.#session.on("close", () => lose(`the connection to ${target} is closed`));
  }

  get lostReason(): string | undefined {
    return this.#lostReason;
  }

  /** True when it is over, or takes no new calls. */
  get isSpent(): boolean {
    return this.#isLeaving || this.#lostReason !== undefined || this.#session.closed;
  }

  /** True when a call can be made now. */
  get hasRoom(): boolean {
    if (!this.#isReady || this.isSpent) return false;
    const { maxConcurrentStreams = callsMax } = this.#session.remoteSettings;
    return this.#callCount < Math.min(callsMax, maxConcurrentStreams);
  }

  /** Starts a call; there must be room. */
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

  suspect(): void {
    if (this.#isSuspect || this.isSpent) return;
    this.#isSuspect = true;
    const answerBy = systemClock.now() + pingTimeoutMs;
    const cancelTimer = systemClock.setTimer(answerBy, () => this.#drop("it does not answer"));
    this.#session.ping(() => {
      cancelTimer();
      this.#isSuspect = false;
    });
  }

  /** A machine that has forgotten the connection, as by a reboot, says so when something comes on it. */
  probe(): void {
    if (this.#isReady && !this.isSpent) this.#session.ping(() => {});
  }

  /** Takes no new calls, and ends once those on it have. */
  retire(): void {
    this.#isLeaving = true;
    if (this.#callCount === 0) this.close();
    // Nobody makes calls on it any more who would notice.
    else this.suspect();
  }

  /** Ends the connection and all calls on it. */
  close(): void {
    this.#drop("it was closed");
  }

  #drop(reason: string): void {
    this.#lostReason ??= `no connection to ${this.#authority}: ${reason}`;
    this.#session.destroy(undefined, constants.NGHTTP2_CANCEL);
  }
}

/** Connections to one server: one, as long as all calls have room on it. */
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

  /** Whether what connections it had are over; the next call makes another. */
  get isLost(): boolean {
    return this.#connections.length > 0 && this.#connections.every(({ isSpent }) => isSpent);
  }

  /** A connection with room for a call, if there is one already. */
  find(): Connection | undefined {
    return this.#connections.find((connection) => connection.hasRoom);
  }

  /**
   * Starts a call, on a new connection if need be. Rejects with an `RpcError` when there is none to be
   * had, or the signal is aborted before: then nothing was sent.
   */
  async open(
    path: string,
    options: CallOptions & { readonly signal?: AbortSignal | undefined },
    listener: CallListener,
  ): Promise<RawCall> {
    const { signal } = options;
    for (;;) {
      // On a busy machine the connection may come later than the deadline, and before its timer.
      if (options.deadlineMs <= Date.now()) {
        throw new RpcError("unavailable", "deadline exceeded before there was a connection");
      }
      // Others who waited for the same connection may have filled it.
      const connection = this.find();
      if (connection !== undefined) return connection.call(path, options, listener);
      if (this.#isRetired) throw new RpcError("unavailable", "the connection was closed");
      await unlessAborted(this.#dialing ?? this.#dial(), signal);
      if (signal?.aborted) throw new RpcError("aborted", "cancelled before it was sent");
    }
  }

  /** Connects, if need be. Resolves when the other machine has taken the connection; rejects with an `RpcError`. */
  async reach(): Promise<void> {
    if (this.#connections.length === 0) this.#dial().catch(() => {});
    await this.#connections[0]?.reached;
  }

  /** Connects if there is no connection, and probes those that there are. A failure is left to the next call. */
  prepare(): void {
    for (const connection of this.#connections) connection.probe();
    if (this.#connections.every(({ isSpent }) => isSpent)) this.#dial().catch(() => {});
  }

  /** Nothing can be called any more; calls under way go on. */
  retire(): void {
    this.#isRetired = true;
    for (const connection of this.#connections) connection.retire();
  }

  /** Ends all connections; nothing can be called any more. */
  close(): void {
    this.#isRetired = true;
    for (const connection of this.#connections) connection.close();
  }

  #dial(): Promise<void> {
    this.#connections = this.#connections.filter(({ lostReason }) => lostReason === undefined);
    if (this.#connections.length >= connectionsMax) {
      return Promise.reject(new RpcError("resource-exhausted", "too many calls are under way"));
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

/** Waits for a promise, but no longer than until the signal is aborted. */
async function unlessAborted(work: Promise<void>, signal: AbortSignal | undefined): Promise<void> {
  if (signal === undefined) return await work;
  const { promise, resolve } = Promise.withResolvers<void>();
  const abort = (): void => resolve();
  signal.addEventListener("abort", abort, { once: true });
  try {
    await Promise.race([work, promise]);
  } finally {
    signal.removeEventListener("abort", abort);
  }
}

function dial(target: string, trust: Trust): Socket {
  const unixPath = /^unix:(?:\/\/)?(.+)$/.exec(target)?.[1];
  if (unixPath !== undefined) return connectPlain(unixPath);
  const { host, port } = splitAddress(target);
  if (trust.kind === "local") return connectPlain({ host, port });
  const common = { host, port, ALPNProtocols: ["h2"], minVersion } as const;
  if (trust.kind === "unverified") {
    return connectTls({ ...common, servername: "swarm-ca", rejectUnauthorized: false });
  }
  const { serverName, rootPem, identity, nodeId } = trust;
  const own =
    identity === undefined ? { ca: rootPem } : { secureContext: contextOf(identity, rootPem) };
  const verify = (name: string, certificate: PeerCertificate): Error | undefined =>
    checkServerIdentity(name, certificate) ?? checkNode(certificate, nodeId);
  const proof = { servername: serverName, checkServerIdentity: verify };
  const socket = connectTls({ ...common, ...own, ...proof, rejectUnauthorized: false });
  socket.once("secureConnect", () => {
    const flaw = findServerFlaw(socket, rootPem, (certificate) => verify(serverName, certificate));
    if (flaw === undefined) return;
    // HTTP/2 begins with this same event and must find the socket whole. No call is made before the other
    // end has answered, and its answer is not read any more.
    process.nextTick(() => socket.destroy(flaw));
  });
  return socket;
}

/** To read certificates and key takes a third of what a connection costs its caller. */
const contexts = new WeakMap<ServerIdentity, { rootPem: string; context: SecureContext }>();

function contextOf(identity: ServerIdentity, rootPem: string): SecureContext {
  const known = contexts.get(identity);
  if (known?.rootPem === rootPem) return known.context;
  const { certificatePem: cert, keyPem: key } = identity;
  const context = createSecureContext({ cert, key, ca: rootPem, minVersion });
  contexts.set(identity, { rootPem, context });
  return context;
}

function checkNode({ subject }: PeerCertificate, nodeId: string | undefined): Error | undefined {
  if (nodeId === undefined || subject.CN === nodeId) return undefined;
  return new Error(`another node answers there: ${subject.CN}`);
}

function splitAddress(target: string): { readonly host: string; readonly port: number } {
  const [, bracketed, plain, port] = /^(?:\[(.+)\]|(.*)):(\d+)$/.exec(target) ?? [];
  const host = bracketed ?? plain;
  if (host === undefined || port === undefined) {
    throw new RpcError("invalid-argument", `${target} is not an address: give host:port`);
  }
  return { host: host === "" ? "localhost" : host, port: Number(port) };
}

/** gRPC's form of a duration: at most eight digits and a unit. */
function formatTimeout(timeoutMs: number): string {
  const rounded = Math.max(1, Math.ceil(timeoutMs));
  return rounded < 1e8 ? `${rounded}m` : `${Math.min(99_999_999, Math.ceil(rounded / 1000))}S`;
}
