// Sends calls to the leader on behalf of clients that do not use gRPC. This manager handles them if it is the leader,
// and otherwise forwards them like any other call.
import { PassThrough } from "node:stream";
import { getCodec, type Method } from "@swarmkit/proto";
import {
  type AuthorizationContext,
  authorize,
  type Caller,
  type Peer,
  type ReadOnlyPeer,
} from "../../../core/ca/authorize.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { drained } from "../drained.ts";
import { fromStatus, StatusError } from "../rpc-error.ts";
import { sendAll } from "../send-all.ts";
import { nameCaller, notForwarded } from "./forwarded-metadata.ts";
import { callLeader } from "./leader-proxy.ts";
import type { LeaderRoute } from "./leader-route.ts";
import { type CallerOutput, createRelay } from "./relay.ts";

/** For each side of a response buffer. The client's own stream has a queue too, so more would only cost memory. */
const bufferedMessagesMax = 4;

/** The client, as identified by the protocol that it uses. */
export interface Origin {
  readonly peer: Peer | ReadOnlyPeer;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
  /** The client's wall-clock deadline, or Infinity for none. */
  readonly deadlineMs: number;
}

export interface LeaderCall {
  readonly method: Method;
  /** A complete message, as created by the codec. */
  readonly request: object;
  readonly origin: Origin;
}

/** A bidirectional streaming call. */
export interface Conversation<Request> {
  readonly method: Method;
  readonly requests: AsyncIterable<Request>;
  readonly origin: Origin;
}

/** Either kind of call. */
type AnyCall = Pick<LeaderCall, "method" | "origin"> &
  Partial<Pick<LeaderCall, "request"> & Pick<Conversation<object>, "requests">>;

export class LeaderClient {
  readonly #route: LeaderRoute;
  readonly #context: AuthorizationContext;

  constructor(route: LeaderRoute, context: AuthorizationContext) {
    this.#route = route;
    this.#context = context;
  }

  /** Makes a unary call. `serve` handles it if this manager is the leader. Throws a `RefusalError` if it is rejected. */
  async call<Answer>(call: LeaderCall, serve: () => Promise<Answer> | Answer): Promise<Answer> {
    const answers: Answer[] = [];
    const sink = { write: (answer: Answer) => answers.push(answer) > 0, once: () => undefined };
    await this.#ask(call, sink, async (send) => send(await serve()));
    const [answer] = answers;
    if (answer === undefined)
      throw new RefusalError("internal", "the leader's response contains no message");
    return answer;
  }

  /** Makes a server-streaming call. The stream throws a `RefusalError` if the call is rejected. */
  stream<Answer>(
    call: LeaderCall,
    serve: (signal: AbortSignal) => AsyncIterable<Answer>,
  ): AsyncGenerator<Answer, void, undefined> {
    return this.#read(call, (_, signal) => serve(signal));
  }

  /** Like `stream`, but the client also sends a stream, which is read only as fast as the leader consumes it. */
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
    const answers = new PassThrough({ objectMode: true, highWaterMark: bufferedMessagesMax });
    const pace = { signal, drained: () => drained(answers, signal) };
    const origin = { ...call.origin, signal };
    const ended = this.#ask<Answer>({ ...call, origin }, answers, (send, requests) =>
      sendAll(serve(requests, signal), pace, send),
    ).finally(() => answers.end());
    // An error is thrown below, after the preceding responses have been read.
    ended.catch(() => undefined);
    try {
      for await (const answer of answers) yield answer;
      await ended;
    } catch (error) {
      if (!(error instanceof RefusalError && signal.aborted)) throw error;
    } finally {
      left.abort();
    }
  }

  /** Resolves when all responses have been written to the sink. */
  async #ask<Answer>(
    { method, request, requests, origin }: AnyCall,
    sink: CallerOutput<Answer>,
    serve: (send: (answer: Answer) => void, requests: AsyncIterable<object>) => Promise<void>,
  ): Promise<void> {
    const { peer, signal, deadlineMs } = origin;
    const progress = { hasTaken: false, hasSent: false };
    // Only the leader reliably knows about promotions and demotions.
    const { isDemoted: _, ...byCertificate } = this.#context;
    const send = (answer: Answer): boolean => {
      progress.hasSent = true;
      return sink.write(answer);
    };
    const output = {
      // Copy the shared receive buffer, because decoded values may keep references into it.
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
    } catch (error) {
      if (error instanceof RefusalError) throw new RefusalError(error.code, error.message);
      if (!(error instanceof StatusError)) throw error;
      const { code, message } = fromStatus({ code: error.code, details: error.message });
      throw new RefusalError(code, message);
    }
  }
}

/** Authorizes the client and returns its identity. Throws a `RefusalError` if the call is not allowed. */
export function identify(
  method: Method,
  peer: Origin["peer"],
  context: AuthorizationContext,
): Caller {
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

/** Records that the request stream has been consumed, because it cannot be replayed. */
async function* noteTaken<Request>(
  requests: AsyncIterable<Request> | Iterable<Request>,
  progress: { hasTaken: boolean },
): AsyncGenerator<Request, void, undefined> {
  progress.hasTaken = true;
  yield* requests;
}

/** The caller knows the method and therefore the response type. */
function decode<Answer>(method: Method, bytes: Uint8Array): Answer {
  return getCodec(method.response).decode(bytes) as Answer;
}
