import { status } from "@grpc/grpc-js";
import { fromStatus } from "../rpc-error.ts";
import type { CallListener, CallStatus, RawCall } from "./raw-call.ts";

/** Number of unread messages at which backpressure is applied. */
const queuedMessagesMax = 16;

/** The messages of a server stream, for a single reader, with backpressure. */
export class ResponseStream implements CallListener, AsyncIterable<Uint8Array> {
  readonly #queue: Uint8Array[] = [];
  #call: RawCall | undefined;
  #end: CallStatus | undefined;
  #wake: (() => void) | undefined;

  /** Sets the call to pause and resume. */
  attach(call: RawCall): void {
    this.#call = call;
  }

  onMessage(message: Buffer): void {
    this.#queue.push(message);
    if (this.#queue.length >= queuedMessagesMax) this.#call?.pause();
    this.#wake?.();
  }

  onEnd(outcome: CallStatus): void {
    this.#end = outcome;
    this.#wake?.();
  }

  /** Finishes when the call ends. Throws an `RpcError` if it fails. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void, undefined> {
    for (;;) {
      const message = this.#queue.shift();
      if (message !== undefined) {
        yield message;
      } else if (this.#end !== undefined) {
        if (this.#end.code !== status.OK) throw fromStatus(this.#end);
        return;
      } else {
        this.#call?.resume();
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    }
  }
}
