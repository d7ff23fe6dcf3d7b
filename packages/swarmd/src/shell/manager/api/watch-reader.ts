import type { WatchMessage } from "@swarmkit/proto/types";
import type { Commit } from "../../../core/store/types.ts";
import type { Watched } from "../../../core/watch/watch-message.ts";
import { WatchQueue, waitingChangesMax } from "../../../core/watch/watch-queue.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { Feed } from "./feed.ts";

const tooSlow =
  `the client is reading too slowly: more than ${waitingChangesMax} changes are queued; ` +
  "resume from the last version received";

/** A client that reads changes at its own pace. */
export class WatchReader {
  readonly #queue: WatchQueue;
  readonly #feed = new Feed<WatchMessage>(() => this.#queue.take());

  constructor(watched: Watched) {
    this.#queue = new WatchQueue(watched);
  }

  /** Number of unread changes. */
  get waitingChanges(): number {
    return this.#queue.waitingChanges;
  }

  /** Queues a commit. Returns false and disconnects the reader if its queue is full. */
  handle(commit: Commit): boolean {
    const hasRoom = this.#queue.add(commit);
    if (hasRoom) this.#feed.wake();
    else this.fail(new RefusalError("resource-exhausted", tooSlow));
    return hasRoom;
  }

  /** Disconnects the reader. */
  fail(refusal: RefusalError): void {
    this.#feed.end(refusal);
  }

  /** Yields changes until the signal is aborted. Throws if the reader is disconnected. */
  read(signal: AbortSignal): AsyncGenerator<WatchMessage, void, undefined> {
    return this.#feed.read(signal);
  }
}
