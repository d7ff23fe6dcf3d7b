import type { RefusalError } from "../../base/refusal-error.ts";

/** A pull-based message stream for a single reader. */
export class Feed<Message> {
  readonly #take: () => Message | undefined;
  #wakeup = Promise.withResolvers<void>();
  #end: { readonly refusal: RefusalError | undefined } | undefined;

  /**
   * `take` returns the next message, or undefined if there is none yet. It is called again only after the reader has
   * processed the previous message.
   */
  constructor(take: () => Message | undefined) {
    this.#take = take;
  }

  /** Signals that a message may be available. */
  wake(): void {
    this.#wakeup.resolve();
  }

  /** Ends the feed, optionally with a refusal, discarding any remaining messages. */
  end(refusal?: RefusalError): void {
    this.#end ??= { refusal };
    this.wake();
  }

  /** Yields messages until the feed ends or the signal is aborted. Throws the feed's refusal, if any. */
  async *read(signal: AbortSignal): AsyncGenerator<Message, void, undefined> {
    const wake = (): void => this.wake();
    signal.addEventListener("abort", wake, { once: true });
    try {
      while (!signal.aborted) {
        if (this.#end?.refusal !== undefined) throw this.#end.refusal;
        if (this.#end !== undefined) return;
        const message = this.#take();
        if (message !== undefined) {
          yield message;
        } else {
          await this.#wakeup.promise;
          this.#wakeup = Promise.withResolvers();
        }
      }
    } finally {
      signal.removeEventListener("abort", wake);
    }
  }
}
