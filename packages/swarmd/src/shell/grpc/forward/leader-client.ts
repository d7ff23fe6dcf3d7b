// Calls for the leader whose callers do not speak gRPC: messages in, messages out. This manager answers them if it
// leads; else they are passed on as every other call is.
import { PassThrough } from "node:stream";
import { getCodec, type Method } from "@swarmkit/proto";
import {
  type AuthorizationContext,
  authorize,
  type Caller,
  type Peer,
} from "../../../core/ca/authorize.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../../../core/lib/outcome.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { drained } from "../drained.ts";
import { fromStatus, StatusError } from "../rpc-error.ts";
import { sendAll } from "../send-all.ts";
import { nameCaller, notForwarded } from "./forwarded-metadata.ts";
import { callLeader } from "./leader-proxy.ts";
import type { LeaderRoute } from "./leader-route.ts";
import { type CallerOutput, createRelay } from "./relay.ts";

/** Who calls, as found out by the protocol that the caller speaks. */
export interface Origin {
  readonly peer: Peer;
  /** Aborted when the caller went away. */
  readonly signal: AbortSignal;
  /** Wall-clock time at which the caller gives up; Infinity when it never does. */
  readonly deadlineMs: number;
}

export interface LeaderCall {
  readonly method: Method;
  /** A whole message, as the codec makes it. */
  readonly request: object;
  readonly origin: Origin;
}

/** A call whose caller goes on sending while it is answered. */
export interface Conversation<Request> {
  readonly method: Method;
  readonly requests: AsyncIterable<Request>;
  readonly origin: Origin;
}

/** One of both. */
type AnyCall = Pick<LeaderCall, "method" | "origin"> &
  Partial<Pick<LeaderCall, "request"> & Pick<Conversation<object>, "requests">>;

export class LeaderClient {
  readonly #route: LeaderRoute;
  readonly #context: AuthorizationContext;

  constructor(route: LeaderRoute, context: AuthorizationContext) {
    this.#route = route;
    this.#context = context;
  }

  /** Has a call answered with one message; `serve` does it on this manager. */
  async call<Answer>(
    call: LeaderCall,
    serve: () => Promise<Outcome<Answer>>,
  ): Promise<Outcome<Answer>> {
    const answers: Answer[] = [];
    const sink = { write: (answer: Answer) => answers.push(answer) > 0, once: () => undefined };
    const refusal = await this.#ask(call, sink, async (send) => send(unwrap(await serve())));
    if (refusal !== undefined) return refusal;
    const [answer] = answers;
    if (answer === undefined) return refuse("internal", "the leader answered without a message");
    return succeed(answer);
  }

  /** Has a call answered with a stream, which ends with a `RefusalError` if the call is refused. */
  stream<Answer>(
    call: LeaderCall,
    serve: (signal: AbortSignal) => AsyncIterable<Answer>,
  ): AsyncGenerator<Answer, void, undefined> {
    return this.#read(call, (_, signal) => serve(signal));
  }

  /** As `stream`, for a caller that sends a stream, too: it is read as fast as the leader takes it. */
  converse<Request extends object, Answer>(
    call: Conversation<Request>,
    serve: (requests: AsyncIterable<Request>, signal: AbortSignal) => AsyncIterable<Answer>,
  ): AsyncGenerator<Answer, void, undefined> {
    return this.#read(call, (requests, signal) =>
      serve(requests as AsyncIterable<Request>, signal),
    );
  }

  async *#read<Answer>(
    call: AnyCall,
    serve: (requests: AsyncIterable<object>, signal: AbortSignal) => AsyncIterable<Answer>,
  ): AsyncGenerator<Answer, void, undefined> {
    const left = new AbortController();
    const signal = AbortSignal.any([call.origin.signal, left.signal]);
    const answers = new PassThrough({ objectMode: true });
    const pace = { signal, drained: () => drained(answers, signal) };
    const origin = { ...call.origin, signal };
    const ended = this.#ask<Answer>({ ...call, origin }, answers, (send, requests) =>
      sendAll(serve(requests, signal), pace, send),
    ).finally(() => answers.end());
    // A defect is thrown below, once the answers before it have been read.
    ended.catch(() => undefined);
    try {
      for await (const answer of answers) yield answer;
      const refusal = await ended;
      if (refusal === undefined || signal.aborted) return;
      throw new RefusalError(refusal.code, refusal.message);
    } finally {
      left.abort();
    }
  }

  /** Resolves when all answers are in the sink; with the refusal, if there was one. */
  async #ask<Answer>(
    { method, request, requests, origin }: AnyCall,
    sink: CallerOutput<Answer>,
    serve: (send: (answer: Answer) => void, requests: AsyncIterable<object>) => Promise<void>,
  ): Promise<Refusal | undefined> {
    const { peer, signal, deadlineMs } = origin;
    const progress = { hasTaken: false, hasSent: false };
    // As everywhere, the leader alone knows for certain who was promoted or demoted.
    const { isDemoted: _, ...byCertificate } = this.#context;
    const send = (answer: Answer): boolean => {
      progress.hasSent = true;
      return sink.write(answer);
    };
    const output = {
      // The memory of what arrives is shared, and decoded values may keep parts of it.
      write: (bytes: Uint8Array) => send(decode<Answer>(method, Buffer.from(bytes))),
      once: sink.once.bind(sink),
    };
    try {
      await callLeader<unknown>(this.#route, {
        method,
        isStreaming: requests !== undefined,
        isRedirected: false,
        deadlineMs,
        signal,
        canRepeat: () => !progress.hasSent && !(requests !== undefined && progress.hasTaken),
        serve: async () => {
          identify(method, peer, this.#context);
          await serve(send, noteTaken(requests ?? [], progress));
        },
        toMetadata: () => nameCaller(peer, identify(method, peer, byCertificate)),
        relay: () =>
          createRelay({
            request: request && encode(method, request),
            requests: requests && (() => encodeAll(method, requests)),
            output,
            progress,
          }),
      });
      return undefined;
    } catch (error) {
      return toRefusal(error);
    }
  }
}

/** The identity with which the caller may make the call; throws a `RefusalError` when it may not. */
export function identify(method: Method, peer: Peer, context: AuthorizationContext): Caller {
  return unwrap(authorize(method.authorization, peer, notForwarded, context));
}

function encode(method: Method, request: object): Uint8Array {
  return getCodec(method.request).encode(request as never);
}

async function* encodeAll(
  method: Method,
  requests: AsyncIterable<object>,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const request of requests) yield encode(method, request);
}

/** A stream of requests is not there a second time. */
async function* noteTaken<Request>(
  requests: AsyncIterable<Request> | Iterable<Request>,
  progress: { hasTaken: boolean },
): AsyncGenerator<Request, void, undefined> {
  progress.hasTaken = true;
  yield* requests;
}

/** The caller knows the method, and so the type of its answers. */
function decode<Answer>(method: Method, bytes: Uint8Array): Answer {
  return getCodec(method.response).decode(bytes) as Answer;
}

/** Defects are no refusals, and are thrown on. */
function toRefusal(error: unknown): Refusal {
  if (error instanceof RefusalError) return refuse(error.code, error.message);
  if (!(error instanceof StatusError)) throw error;
  const { code, message } = fromStatus({ code: error.code, details: error.message });
  return refuse(code, message);
}
