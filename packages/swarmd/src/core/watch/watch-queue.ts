import type { WatchMessage } from "@swarmkit/proto/types";
import type { Commit } from "../store/types.ts";
import { toWatchMessage, type Watched } from "./watch-message.ts";

/** Maximum number of changes queued for a slow reader. They keep old versions of objects in memory. */
export const waitingChangesMax = 10_000;

/** Buffers the messages that one client has not read yet. */
export class WatchQueue {
  readonly #watched: Watched;
  readonly #messages: WatchMessage[] = [];
  #waitingChanges = 0;

  constructor(watched: Watched) {
    this.#watched = watched;
  }

  get waitingChanges(): number {
    return this.#waitingChanges;
  }

  /** Queues a commit. Returns false if the queue has overflowed and the client must be disconnected. */
  add(commit: Commit): boolean {
    const message = toWatchMessage(commit, this.#watched);
    if (message === undefined) return true;
    this.#messages.push(message);
    this.#waitingChanges += message.events.length;
    return this.#waitingChanges <= waitingChangesMax;
  }

  /** Removes and returns the oldest message, or undefined if the queue is empty. */
  take(): WatchMessage | undefined {
    const message = this.#messages.shift();
    this.#waitingChanges -= message?.events.length ?? 0;
    return message;
  }
}
