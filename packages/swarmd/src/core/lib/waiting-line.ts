import type { Millis } from "./time.ts";

interface Entry<Item> {
  readonly item: Item;
  readonly since: Millis;
}

/** The queue is FIFO as long as no item has waited longer than this. */
const fairMs: Millis = 5000;

/** The number of consumed entries tolerated at the front before the array is compacted. */
const takenMin = 1024;

/**
 * An adaptive LIFO queue for clients that may give up without notice. When waits are long, most clients at the front
 * have already timed out, and serving them in order would waste work while the rest time out too. The queue then serves
 * the newest first, and drops items that have waited longer than any client would.
 */
export class WaitingLine<Item> {
  readonly #timeoutMs: Millis;
  #entries: (Entry<Item> | undefined)[] = [];
  #first = 0;

  /** `timeoutMs` is the longest that any client waits. */
  constructor(timeoutMs: Millis) {
    this.#timeoutMs = timeoutMs;
  }

  get size(): number {
    return this.#entries.length - this.#first;
  }

  add(item: Item, now: Millis): void {
    this.#entries.push({ item, since: now });
  }

  /** Removes and returns the next item to serve. */
  take(now: Millis): Item | undefined {
    const first = this.#entries[this.#first];
    if (first === undefined) return undefined;
    return now - first.since > fairMs ? this.#entries.pop()?.item : this.#shift();
  }

  /** Removes and returns an item that has waited too long, if any. */
  takeStale(now: Millis): Item | undefined {
    const first = this.#entries[this.#first];
    return first !== undefined && now - first.since > this.#timeoutMs ? this.#shift() : undefined;
  }

  #shift(): Item | undefined {
    const entry = this.#entries[this.#first];
    // Compaction can be hours away, and even a closed TLS socket holds a large buffer.
    this.#entries[this.#first] = undefined;
    this.#first += 1;
    if (this.#first > takenMin && this.#first > this.#entries.length / 2) {
      this.#entries = this.#entries.slice(this.#first);
      this.#first = 0;
    }
    return entry?.item;
  }
}
