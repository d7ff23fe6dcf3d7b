import type { CallListener, CallStatus, RawCall } from "./raw-call.ts";
import { ResponseStream } from "./response-stream.ts";

/** How much may be queued on the HTTP/2 stream, so that several messages share a write. */
const batchBytesMax = 256 * 1024;

/** A bidirectional streaming call, with backpressure in both directions. */
export interface Conversation<Request, Response> {
  /** Resolves when more can be sent or the call has ended. Messages sent after the end are dropped. */
  send(message: Request): Promise<void>;
  /** Closes the request stream. The server may continue to send. */
  finish(): void;
  /** Cancels the call. The server never mistakes the partial stream for a complete one. */
  cancel(): void;
  /** The server's messages, for a single reader. Throws an `RpcError` if the call fails. */
  readonly responses: AsyncIterable<Response>;
}

/** Starts a call with `open` once a connection is available. */
export async function openConversation<Request, Response>(options: {
  /** The result is copied at once. */
  encode(message: Request): Uint8Array;
  decode(bytes: Uint8Array): Response;
  open(listener: CallListener): Promise<RawCall>;
}): Promise<Conversation<Request, Response>> {
  const { decode, encode } = options;
  const messages = new ResponseStream();
  let isEnded = false;
  let wake = (): void => undefined;
  const call = await options.open({
    onMessage: (message) => messages.onMessage(message),
    onDrain: () => wake(),
    onEnd: (outcome: CallStatus) => {
      isEnded = true;
      messages.onEnd(outcome);
      wake();
    },
  });
  messages.attach(call);
  return {
    send: async (message) => {
      if (isEnded || call.write(encode(message)) || call.waitingBytes < batchBytesMax) return;
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    },
    finish: () => call.end(),
    cancel: () => call.cancel(),
    responses: decodeAll(messages, decode),
  };
}

async function* decodeAll<Response>(
  messages: AsyncIterable<Uint8Array>,
  decode: (bytes: Uint8Array) => Response,
): AsyncGenerator<Response, void, undefined> {
  for await (const message of messages) yield decode(message);
}
