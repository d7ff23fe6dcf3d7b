// Reads the messages of a client stream one at a time. Nothing is read ahead beyond the library's own buffer, so a slow
// handler applies backpressure through flow control.
import type { Readable } from "node:stream";
import { RpcError } from "./rpc-error.ts";

/**
 * The messages of a call, as an iterable for a single consumer. It finishes when the client closes the stream and
 * throws if the client disconnects first, so a partial stream is never mistaken for a complete one.
 *
 * It is cheaper per message than the stream's built-in iterator, and it leaves the call open if the consumer stops
 * early, because the response still has to be sent.
 */
export class RequestStream<Request> implements AsyncIterable<Request>, AsyncIterator<Request> {
  readonly #source: Readable;
  readonly #decode: (bytes: Uint8Array) => Request;
  #isEnded = false;
  #wake: (() => void) | undefined;

  /** `source` yields the bytes of each message. Errors from `decode` propagate to the consumer. */
  constructor(source: Readable, decode: (bytes: Uint8Array) => Request) {
    this.#source = source;
    this.#decode = decode;
    const wake = (): void => {
      const waiting = this.#wake;
      this.#wake = undefined;
      waiting?.();
    };
    source.on("readable", wake);
    source.on("close", wake);
    // A reset first looks like a normal end, and is reported within the same event loop iteration.
    source.on("end", () => {
      setImmediate(() => {
        this.#isEnded = !source.destroyed;
        wake();
      });
    });
  }

  [Symbol.asyncIterator](): AsyncIterator<Request> {
    return this;
  }

  async next(): Promise<IteratorResult<Request, undefined>> {
    for (;;) {
      const bytes: Uint8Array | null = this.#source.read();
      if (bytes !== null) return { done: false, value: this.#decode(bytes) };
      if (this.#isEnded) return { done: true, value: undefined };
      if (this.#source.destroyed) throw new RpcError("aborted", "the client disconnected");
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}
