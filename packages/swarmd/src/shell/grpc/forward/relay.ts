// Relays the messages of a forwarded call as bytes, with backpressure in both directions. Nothing is buffered beyond
// the two streams' own buffers.
import { status } from "@grpc/grpc-js";
import type { RawCall } from "../client/raw-call.ts";
import { StatusError } from "../rpc-error.ts";
import type { Relay } from "./leader-proxy.ts";

/** The client's end of a response stream. It signals backpressure like a Node.js stream. */
export interface CallerOutput<Answer = Uint8Array> {
  write(answer: Answer): boolean;
  once(event: "drain", listener: () => void): unknown;
}

export interface RelayOptions {
  /** The request, if the call has a single one. */
  readonly request: Uint8Array | undefined;
  /** Starts reading the encoded requests, if the call streams them. */
  readonly requests: (() => AsyncIterable<Uint8Array>) | undefined;
  /** The destination of the responses, if the call streams them. */
  readonly output: CallerOutput | undefined;
  /** Records whether the requests have been consumed and whether a response has been sent. */
  readonly progress: { hasTaken: boolean; hasSent: boolean };
}

export function createRelay(options: RelayOptions): Relay<Uint8Array | undefined> {
  const { request, requests, output, progress } = options;
  let call: RawCall | undefined;
  let answer: Uint8Array | undefined;
  let wake: (() => void) | undefined;
  let isPaused = false;
  /** The client's stream outlives many attempts, so only add a listener that is actually needed. */
  const pauseUntilDrained = (): void => {
    if (isPaused) return;
    isPaused = true;
    call?.pause();
    output?.once("drain", () => {
      isPaused = false;
      call?.resume();
    });
  };
  return {
    feed: async (started) => {
      call = started;
      progress.hasTaken = true;
      if (request !== undefined) return started.end(request);
      if (requests === undefined) return started.end();
      for await (const message of requests()) {
        if (started.write(message)) continue;
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
      started.end();
    },
    onDrain: () => wake?.(),
    onMessage: (message) => {
      if (output === undefined) {
        answer = message;
        return;
      }
      progress.hasSent = true;
      if (!output.write(message)) pauseUntilDrained();
    },
    takeAnswer: () => {
      if (output === undefined && answer === undefined) {
        throw new StatusError(status.INTERNAL, "the leader's response contains no message");
      }
      return answer;
    },
  };
}
