// The steps between the gRPC library and a handler: identifies the client, routes leader-only calls to the leader, and
// converts refusals to statuses.
import type { EventEmitter } from "node:events";
import type { Readable, Writable } from "node:stream";
import {
  type Metadata,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
  status,
} from "@grpc/grpc-js";
import { DecodeError, getCodec, type Method } from "@swarmkit/proto";
import { authorize, type Caller, type Peer } from "../../../core/ca/authorize.ts";
import { abortReason } from "../../base/abort-reason.ts";
import type { Logger } from "../../base/log.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { Turns } from "../../base/turns.ts";
import { findingTrailer, notExecutedTrailer } from "../client/raw-call.ts";
import { drained } from "../drained.ts";
import {
  aTrailer,
  notForwarded,
  readForwarded,
  readRedirects,
  toForwarded,
} from "../forward/forwarded-metadata.ts";
import { callLeader } from "../forward/leader-proxy.ts";
import type { LeaderRoute } from "../forward/leader-route.ts";
import { createRelay } from "../forward/relay.ts";
import { RequestStream } from "../request-stream.ts";
import { RpcError, StatusError, toStatus } from "../rpc-error.ts";
import type { CallContext, Gate } from "./call-context.ts";
import type { ReadMetadata } from "./header-metadata.ts";

const detailsBytesMax = 16_000;
/** A longer message keeps this many characters at each end of itself, and of each word. */
const detailsEndLength = 800;
const wordEndLength = 40;

/** Maximum number of messages queued for a slow reader before its stream is aborted. */
const queuedMessagesMax = 1000;
/** Some clients accept only 8 KiB of trailers, which also hold the message. */
const findingLengthMax = 3000;

/** A handler of any kind. `input` is a request or an iterable of requests. */
export type AnyHandler = (
  input: unknown,
  context: CallContext,
  send: (message: unknown) => void,
) => Promise<unknown> | unknown;

export interface Binding {
  readonly method: Method;
  readonly handler: AnyHandler;
  readonly gate: Gate;
  readonly log: Logger;
  readonly leader?: LeaderRoute | undefined;
}

/** The members common to all kinds of calls. Requests are still encoded. */
interface AnyCall {
  readonly metadata: ReadMetadata;
  readonly request: Uint8Array;
  getPeer(): string;
  getDeadline(): Date | number;
  on(event: "cancelled", listener: () => void): unknown;
  off(event: "cancelled", listener: () => void): unknown;
}

/** Creates the library's handler for a method of any kind. */
export function bindCall(binding: Binding): unknown {
  return binding.method.serverStreaming ? bindStream(binding) : bindOnce(binding);
}

/** Binds a method with a single response. */
function bindOnce(binding: Binding) {
  return (call: ServerUnaryCall<Uint8Array, unknown>, callback: sendUnaryData<unknown>): void => {
    answer({ binding, call, abort: new AbortController() })
      .then(
        (response) => callback(null, response),
        (error: unknown) => callback(toServiceError(binding, error)),
      )
      .catch((error: unknown) => logUnanswered(binding, error));
  };
}

/**
 * When the leader is lost, all agent streams end at once. Spread that work out so that it does not delay the election.
 */
const relayedEnds = new Turns(50);

/** Binds a method with a response stream. */
function bindStream(binding: Binding) {
  return (call: ServerWritableStream<Uint8Array, unknown>): void => {
    const abort = new AbortController();
    let queued = 0;
    let isOver = false;
    const end = (finish: () => void): void => {
      if (isOver) return;
      isOver = true;
      finish();
    };
    const send = (message: unknown): void => {
      if (isOver || call.cancelled) return;
      queued += 1;
      if (queued > queuedMessagesMax) {
        const details = `the client is reading too slowly: ${queuedMessagesMax} messages are queued`;
        const error = toServiceError(binding, new RpcError("resource-exhausted", details));
        end(() => fail(call, error));
        // The status is queued behind the messages, but the handler can stop now.
        abort.abort();
        return;
      }
      call.write(message, () => {
        queued -= 1;
      });
    };
    answer({ binding, call, abort, send, stream: call })
      .then(
        () => end(() => call.end()),
        async (error: unknown) => {
          if (error instanceof StatusError) await relayedEnds.next();
          end(() => fail(call, toServiceError(binding, error)));
        },
      )
      .catch((error: unknown) => logUnanswered(binding, error));
  };
}

/** Logs that the library rejected a response. This fails only the call, not the process. */
export function logUnanswered({ log, method }: Binding, error: unknown): void {
  log.error("failed to send an RPC response", { method: method.path, error: String(error) });
}

/** Ends a stream with a status. grpc-js sends the status on this event, but not when the stream is destroyed. */
function fail(call: EventEmitter, error: Error): void {
  call.emit("error", error);
}

/** An incoming call. */
interface Incoming {
  readonly binding: Binding;
  readonly call: AnyCall;
  /** Aborted when the client is gone. */
  readonly abort: AbortController;
  /** Sends the handler's messages to the client, if the response is a stream. */
  readonly send?: (message: unknown) => void;
  /** The destination for a remote leader's messages, if the response is a stream. */
  readonly stream?: Writable;
}

/** A call and its peer. */
interface Arrival extends Incoming {
  readonly peer: Peer;
}

export async function answer(incoming: Incoming): Promise<unknown> {
  const { binding, call, abort } = incoming;
  const peer = binding.gate.peerOf(call.getPeer());
  if (peer === undefined) throw new RpcError("unavailable", "the connection was closed");
  const cancel = (): void => abort.abort(abortReason);
  call.on("cancelled", cancel);
  try {
    const arrival = { ...incoming, peer };
    return binding.leader === undefined
      ? await serve(arrival, { hasTaken: false, hasSent: false })
      : await route(arrival, binding.leader);
  } finally {
    // grpc-js emits "cancelled" whenever a call's stream closes, even after a response.
    call.off("cancelled", cancel);
  }
}

/** The progress of a call, whether it is served locally or forwarded. */
interface Progress {
  /** The requests have been consumed. A request stream cannot be replayed. */
  hasTaken: boolean;
  /** Messages have been sent to the client. */
  hasSent: boolean;
}

/** Serves a call on this manager. */
async function serve(arrival: Arrival, progress: Progress): Promise<unknown> {
  const { binding, call, peer, abort } = arrival;
  const { method, gate, handler } = binding;
  const forwarded = readForwarded(call.metadata);
  const caller = unwrap(authorize(method.authorization, peer, forwarded, gate.context));
  progress.hasTaken = true;
  const decode = decoderOf(method);
  const input = method.clientStreaming ? requestsOf(call, decode) : decode(call.request);
  const send = (message: unknown): void => {
    progress.hasSent = true;
    arrival.send?.(message);
  };
  const { signal } = abort;
  const context = { caller, signal, drained: () => drained(arrival.stream, signal) };
  return await handler(input, context, send);
}

/** Returns the requests of a client-streaming call. */
function requestsOf<T>(call: AnyCall, decode: (bytes: Uint8Array) => T): RequestStream<T> {
  return new RequestStream(call as unknown as Readable, decode);
}

/** Routes a call to the leader. */
function route(arrival: Arrival, leader: LeaderRoute): Promise<unknown> {
  const { binding, call, peer, abort, stream } = arrival;
  const { method } = binding;
  const { clientStreaming } = method;
  const progress = { hasTaken: false, hasSent: false };
  return callLeader(leader, {
    method,
    isStreaming: clientStreaming,
    deadlineMs: Number(call.getDeadline()),
    signal: abort.signal,
    isRedirected: readRedirects(call.metadata).length > 0,
    canRepeat: () => !progress.hasSent && !(clientStreaming && progress.hasTaken),
    serve: () => serve(arrival, progress),
    toMetadata: () => toForwarded(call.metadata, peer, admit(arrival)),
    relay: () =>
      createRelay({
        request: clientStreaming ? undefined : call.request,
        requests: clientStreaming ? () => requestsOf(call, (bytes) => bytes) : undefined,
        output: stream,
        progress,
      }),
  });
}

/**
 * Authorizes a call before forwarding and returns the client's identity. The same check runs here as on the leader, so
 * rejected calls cost the leader nothing and never reach a leader with weaker checks. Promotions and demotions are not
 * checked, because only the leader knows all of them.
 */
function admit({ binding, call, peer }: Arrival): Caller {
  const redirects = readRedirects(call.metadata);
  // A manager acting on behalf of another client must not be mistaken for that client.
  const isSpokenFor = peer.kind === "node" && readForwarded(call.metadata).isForwarded;
  if (redirects.length > 0 || (isSpokenFor && isManager(peer))) {
    const details = `more than one redirect to leader from: [${redirects.join(" ")}]`;
    throw new StatusError(status.RESOURCE_EXHAUSTED, details, { isUnexecuted: true });
  }
  const { authorization } = binding.method;
  const { isDemoted: _, ...context } = binding.gate.context;
  return unwrap(authorize(authorization, peer, notForwarded, context));
}

function isManager(peer: Extract<Peer, { kind: "node" }>): boolean {
  return peer.certificate.roles.includes("swarm-manager");
}

export function decoderOf(method: Method): (bytes: Uint8Array) => unknown {
  const codec = getCodec(method.request);
  return (bytes) => {
    try {
      return codec.decodeShared(bytes);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      throw new RpcError("invalid-argument", `malformed request: ${error.message}`);
    }
  };
}

export function toServiceError(
  binding: Binding,
  error: unknown,
): Error & { code: status; details: string; metadata?: Metadata } {
  if (error instanceof RefusalError || error instanceof StatusError) {
    const details = toDetails(error.message);
    const code = error instanceof RefusalError ? toStatus(error.code) : error.code;
    const metadata = toTrailers(error);
    return Object.assign(new Error(details), { code, details, ...(metadata && { metadata }) });
  }
  // An unexpected error: the client is told only that the call failed, and the cause is logged.
  binding.log.error("an RPC failed with an internal error", {
    method: binding.method.path,
    error: String(error),
  });
  const details = `internal error in ${binding.method.path}; see the manager's log for details`;
  return Object.assign(new Error(details, { cause: error }), { code: status.INTERNAL, details });
}

/** A refusal can quote a name of any length. An oversized trailer is never sent, which leaves the outcome in doubt. */
function toDetails(message: string): string {
  // grpc-js throws on a lone surrogate, which a truncated string may end with.
  const whole = message.toWellFormed();
  if (encodeURI(whole).length <= detailsBytesMax) return whole;
  const abridge = (text: string, kept: number): string =>
    text.length > 2 * kept ? `${text.slice(0, kept)}...${text.slice(-kept)}` : text;
  const shortened = whole.replace(/\S+/g, (word) => abridge(word, wordEndLength));
  return abridge(shortened, detailsEndLength).toWellFormed();
}

function toTrailers(error: RefusalError | StatusError): Metadata | undefined {
  if (error instanceof RefusalError ? error.code === "not-leader" : error.isUnexecuted)
    return aTrailer(notExecutedTrailer, "1");
  const { finding } = error;
  const text =
    typeof finding === "object"
      ? Buffer.from(getCodec("Finding").encode(finding)).toString("base64")
      : finding;
  return text && text.length <= findingLengthMax ? aTrailer(findingTrailer, text) : undefined;
}
