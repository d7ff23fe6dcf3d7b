// A fast path that serves unary calls directly on their HTTP/2 streams when the request arrives in one chunk, as nearly
// all do. The library's interceptors, metadata and streams account for more than half the cost of a heartbeat and a
// tenth of the cost of a write.
//
// Clients receive the same bytes as from the library. Anything unusual falls back to the library.

import type { Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import { type Server, status } from "@grpc/grpc-js";
import { encodeFrame, getCodec } from "@swarmkit/proto";
import { authorize, type Caller } from "../../../core/ca/authorize.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { notForwarded, readForwarded } from "../forward/forwarded-metadata.ts";
import { toHeaders } from "../header-answer.ts";
import { RpcError } from "../rpc-error.ts";
import { answer, type Binding, decoderOf, logUnanswered, toServiceError } from "./bound-call.ts";
import { HeaderMetadata } from "./header-metadata.ts";

/** Serves a call or passes it to the library. */
export type QuickCall = (
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  byLibrary: () => void,
) => void;

/** A call whose request has arrived. */
interface Arrived {
  readonly stream: ServerHttp2Stream;
  readonly headers: IncomingHttpHeaders;
  readonly request: Buffer;
}

const answerHeaders = { ":status": 200, "content-type": "application/grpc+proto" } as const;
const successTrailers = { "grpc-status": "0", "grpc-message": "OK" } as const;
/** A synchronous handler never waits for its client. */
const context = { signal: new AbortController().signal, drained: () => Promise.resolve() };

const addresses = new WeakMap<Http2Session, string>();
const tables = new WeakMap<Server, Map<string, QuickCall>>();

/** Enables quick calls on this server. They bypass its interceptors. */
export function allowQuickCalls(server: Server): void {
  tables.set(server, new Map());
}

/**
 * Registers a unary method. `isAtOnce` means that its handler is synchronous and needs only the request and the
 * client's identity.
 */
export function addQuickCall(
  server: Server,
  binding: Binding,
  { isAtOnce }: { readonly isAtOnce: boolean },
): void {
  const respond = isAtOnce ? respondAtOnce(binding) : respondLater(binding);
  tables.get(server)?.set(binding.method.path, takeWith(respond));
}

/** Returns the quick calls by path. The map includes those added later. */
export function quickCallsOf(server: Server): ReadonlyMap<string | undefined, QuickCall> {
  return tables.get(server) ?? noCalls;
}

const noCalls: ReadonlyMap<string, QuickCall> = new Map();

function takeWith(respond: (call: Arrived) => void): QuickCall {
  return (stream, headers, byLibrary) => {
    const isPlain = headers["content-type"]?.startsWith("application/grpc") === true;
    const encoding = headers["grpc-encoding"] ?? "identity";
    if (!isPlain || encoding !== "identity") {
      byLibrary();
      return;
    }
    const refuseNothing = (): void => fail(stream, noRequest);
    stream.once("end", refuseNothing);
    stream.once("data", (chunk: Buffer) => {
      stream.off("end", refuseNothing);
      if (isOver(stream)) return;
      const request = readWhole(chunk);
      if (request !== undefined) {
        respond({ stream, headers, request });
        return;
      }
      stream.pause();
      stream.unshift(chunk);
      byLibrary();
    });
  };
}

const noRequest = {
  code: status.UNIMPLEMENTED,
  details: "the call contains no request",
} as const;

const frameHeaderBytes = 5;

/** Returns the message if the chunk is exactly one complete, uncompressed message. */
function readWhole(chunk: Buffer): Buffer | undefined {
  const isWhole =
    chunk.length >= frameHeaderBytes &&
    chunk[0] === 0 &&
    chunk.readUInt32BE(1) === chunk.length - frameHeaderBytes;
  return isWhole ? chunk.subarray(frameHeaderBytes) : undefined;
}

/** The longest delay that a timer supports. */
const timerMsMax = 2 ** 31;
const timeoutForm = /^(\d{1,8})([HMSmun])$/;
const msOfUnit: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1000,
  m: 1,
  u: 0.001,
  n: 0.000_001,
};

/** Returns NaN for an invalid timeout. */
function readTimeout(text: string | string[] | undefined): number {
  if (text === undefined) return Number.POSITIVE_INFINITY;
  const [, amount, unit = ""] = timeoutForm.exec(String(text)) ?? [];
  return Number(amount) * (msOfUnit[unit] ?? Number.NaN);
}

function respondAtOnce(binding: Binding): (call: Arrived) => void {
  const { handler, method } = binding;
  const decode = decoderOf(method);
  const respondHere = ({ headers, request, stream }: Arrived): void => {
    try {
      const caller = identify(binding, addressOf(stream.session), headers);
      const response = handler(decode(request), { ...context, caller }, () => undefined);
      succeed(stream, headers, toBytes(binding, response));
    } catch (error) {
      fail(stream, toServiceError(binding, error));
    }
  };
  const respondThere = respondLater(binding);
  const isHere = (): boolean =>
    binding.leader === undefined || binding.leader.leader?.kind === "self";
  return (call) => (isHere() ? respondHere : respondThere)(call);
}

function respondLater(binding: Binding): (call: Arrived) => void {
  return (call) => {
    answerLater(binding, call).catch((error: unknown) => logUnanswered(binding, error));
  };
}

async function answerLater(binding: Binding, { headers, request, stream }: Arrived): Promise<void> {
  const timeoutMs = readTimeout(headers["grpc-timeout"]);
  if (Number.isNaN(timeoutMs)) {
    const details = `Invalid grpc-timeout value "${headers["grpc-timeout"]}"`;
    fail(stream, { code: status.INTERNAL, details });
    return;
  }
  const timer =
    timeoutMs < timerMsMax ? setTimeout(() => fail(stream, tooLate), timeoutMs) : undefined;
  const deadlineMs = Date.now() + timeoutMs;
  const call = {
    metadata: new HeaderMetadata(headers),
    request,
    getPeer: () => addressOf(stream.session),
    getDeadline: () => deadlineMs,
    on: (_: "cancelled", listener: () => void) => stream.once("close", listener),
    off: (_: "cancelled", listener: () => void) => stream.off("close", listener),
  };
  try {
    const response = await answer({ binding, call, abort: new AbortController() });
    succeed(stream, headers, toBytes(binding, response));
  } catch (error) {
    fail(stream, toServiceError(binding, error));
  } finally {
    clearTimeout(timer);
  }
}

const tooLate = { code: status.DEADLINE_EXCEEDED, details: "Deadline exceeded" } as const;

/** Returns the peer address in the library's format. Cached, because accessing a session's socket is expensive. */
function addressOf(session: Http2Session | undefined): string {
  if (session === undefined) return "unknown";
  const known = addresses.get(session);
  if (known !== undefined) return known;
  const { remoteAddress, remotePort } = session.socket;
  const address = remotePort === undefined ? "unknown" : `${remoteAddress}:${remotePort}`;
  addresses.set(session, address);
  return address;
}

function identify(
  { gate, method }: Binding,
  address: string,
  headers: IncomingHttpHeaders,
): Caller {
  const peer = gate.peerOf(address);
  if (peer === undefined) throw new RpcError("unavailable", "the connection was closed");
  const isDirect = headers["forwarded_cert"] === undefined && headers["redirect"] === undefined;
  const forwarded = isDirect ? notForwarded : readForwarded(new HeaderMetadata(headers));
  return unwrap(authorize(method.authorization, peer, forwarded, gate.context));
}

function toBytes({ method }: Binding, response: unknown): Uint8Array {
  if (response instanceof Uint8Array) return response;
  const { encode } = getCodec(method.response);
  return encode(response as Parameters<typeof encode>[0]);
}

function succeed(stream: ServerHttp2Stream, asked: IncomingHttpHeaders, message: Uint8Array): void {
  if (isOver(stream)) return;
  const inHeaders = toHeaders(message, asked);
  if (inHeaders !== undefined) {
    stream.respond(inHeaders, { endStream: true });
    return;
  }
  stream.respond(answerHeaders, { waitForTrailers: true });
  stream.once("wantTrailers", () => {
    if (!stream.destroyed && !stream.closed) stream.sendTrailers(successTrailers);
  });
  stream.end(encodeFrame(message));
}

function fail(
  stream: ServerHttp2Stream,
  { code, details, metadata }: Partial<ReturnType<typeof toServiceError>>,
): void {
  if (isOver(stream)) return;
  const trailers = { "grpc-status": code, "grpc-message": encodeURI(details ?? "") };
  const headers = { ...answerHeaders, ...trailers, ...metadata?.toHttp2Headers() };
  stream.respond(headers, { endStream: true });
}

/** Whether the call is finished or the client is gone. Responding then would throw from a Node.js event handler. */
function isOver(stream: ServerHttp2Stream): boolean {
  return stream.destroyed || stream.closed || stream.headersSent;
}
