import type { LogMessage, SubscribeLogsMessage } from "@swarmkit/proto/types";
import { RefusalError } from "../../base/refusal-error.ts";
import { Feed } from "./feed.ts";

/** A batch of log messages, and a callback for the node that waits until it is consumed. */
interface Delivery {
  readonly messages: readonly LogMessage[];
  readonly taken: () => void;
}

/**
 * A log subscriber. Each publishing node waits in a queue until the subscriber has consumed its batch, so a slow
 * subscriber slows down only its own publishers.
 */
export class LogSubscriber {
  readonly #feed = new Feed<SubscribeLogsMessage>(() => this.#take());
  readonly #waiting: Delivery[] = [];
  /** The batch most recently given to the reader. */
  #current: Delivery | undefined;
  #end: { readonly warning: string | undefined } | undefined;
  #isClosed = false;

  /** Resolves when the reader has consumed the messages or has disconnected. */
  deliver(messages: readonly LogMessage[]): Promise<void> {
    if (messages.length === 0 || this.#isClosed) return Promise.resolve();
    return new Promise((taken) => {
      this.#waiting.push({ messages, taken });
      this.#feed.wake();
    });
  }

  /** Ends the stream after all delivered messages, with a warning if some logs are missing. */
  end(warning: string | undefined): void {
    this.#end = { warning };
    this.#feed.wake();
  }

  /** Ends the stream immediately, because this manager lost leadership. */
  fail(refusal: RefusalError): void {
    this.#feed.end(refusal);
  }

  /** Yields log messages until the stream ends or the signal is aborted. */
  read(signal: AbortSignal): AsyncGenerator<SubscribeLogsMessage, void, undefined> {
    return this.#feed.read(signal);
  }

  /** Releases all waiting publishers after the reader has disconnected. */
  close(): void {
    this.#isClosed = true;
    this.#current?.taken();
    for (const { taken } of this.#waiting.splice(0)) taken();
  }

  #take(): SubscribeLogsMessage | undefined {
    this.#current?.taken();
    this.#current = this.#waiting.shift();
    if (this.#current !== undefined) return { messages: this.#current.messages };
    if (this.#end === undefined) return undefined;
    const { warning } = this.#end;
    this.#feed.end(warning === undefined ? undefined : new RefusalError("unknown", warning));
    return undefined;
  }
}
