// Streams changes to the store, independent of the protocol. Each manager serves from its own copy.
import type { WatchMessage, WatchRequest } from "@swarmkit/proto/types";
import type { Load } from "../../../core/lib/load.ts";
import type { Outcome } from "../../../core/lib/outcome.ts";
import type { Commit } from "../../../core/store/types.ts";
import { compileFilter } from "../../../core/watch/event-filter.ts";
import type { PastChanges } from "../../../core/watch/past-changes.ts";
import { toWatchMessage, type Watched } from "../../../core/watch/watch-message.ts";
import { WatchQueue, waitingChangesMax } from "../../../core/watch/watch-queue.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { Feed } from "./feed.ts";

const tooSlow =
  `the client is reading too slowly: more than ${waitingChangesMax} changes are queued; ` +
  "resume from the last version received";

/** The log of past changes. */
export interface WatchedLog {
  /** Index of the latest entry applied to the store. */
  newestIndex(): number;
  /** Reads the changes after an entry. */
  readPast(after: number): Outcome<PastChanges>;
}

export class WatchApi {
  readonly #log: WatchedLog;
  /** Each client reads its own queue at its own pace. */
  readonly #readers = new Map<WatchQueue, Feed<WatchMessage>>();

  constructor(log: WatchedLog) {
    this.#log = log;
  }

  /** The backlog of the slowest reader. */
  get load(): Load {
    const used = Math.max(
      0,
      ...[...this.#readers.keys()].map(({ waitingChanges }) => waitingChanges),
    );
    return { name: "watched-changes", used, max: waitingChangesMax };
  }

  handle(commit: Commit): void {
    if (commit.isRestored === true) {
      this.#failAll("this manager restored its state from a snapshot");
      return;
    }
    for (const [queue, feed] of this.#readers) {
      if (queue.add(commit)) {
        feed.wake();
      } else {
        feed.end(new RefusalError("resource-exhausted", tooSlow));
        this.#readers.delete(queue);
      }
    }
  }

  /** Disconnects all clients when this manager stops. */
  stop(): void {
    this.#failAll("this manager is shutting down");
  }

  /**
   * Streams changes until the signal is aborted. The first message has no events, only a version from which a
   * disconnected client can resume without missing anything. Throws a `RefusalError` if the request is rejected or the
   * client is disconnected.
   */
  async *watch(
    request: WatchRequest,
    signal: AbortSignal,
  ): AsyncGenerator<WatchMessage, void, undefined> {
    const { entries, resumeFrom, includeOldObject } = request;
    const watched = { filter: unwrap(compileFilter(entries)), includeOldObject };
    if (resumeFrom === undefined) {
      const version = { index: this.#log.newestIndex() };
      yield* this.#follow(watched, signal, { events: [], version });
      return;
    }
    let past = unwrap(this.#log.readPast(resumeFrom.index));
    yield { events: [], version: resumeFrom };
    while (past.next !== undefined && !signal.aborted) {
      for (const changes of past.changes) {
        const message = toWatchMessage(changes, watched);
        if (message !== undefined) yield message;
      }
      past = unwrap(this.#log.readPast(past.next));
    }
    yield* this.#follow(watched, signal);
  }

  /** Streams all changes from now on. The reader is registered before the first await. */
  async *#follow(
    watched: Watched,
    signal: AbortSignal,
    first?: WatchMessage,
  ): AsyncGenerator<WatchMessage, void, undefined> {
    const queue = new WatchQueue(watched);
    const feed = new Feed(() => queue.take());
    this.#readers.set(queue, feed);
    try {
      if (first !== undefined) yield first;
      yield* feed.read(signal);
    } finally {
      this.#readers.delete(queue);
    }
  }

  #failAll(why: string): void {
    const remedy = "list the current state, then watch again";
    for (const feed of this.#readers.values()) {
      feed.end(new RefusalError("unavailable", `${why}; ${remedy}`));
    }
    this.#readers.clear();
  }
}
