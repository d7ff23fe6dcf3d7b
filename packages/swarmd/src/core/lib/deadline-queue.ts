import { Heap } from "./heap.ts";
import type { Millis } from "./time.ts";

interface Entry {
  readonly key: string;
  readonly at: Millis;
}

/** The number of stale heap entries tolerated before a rebuild is considered. */
const staleEntriesMin = 64;

interface Deadline {
  at: Millis;
  /** The time of this key's live heap entry. Invariant: queuedAt <= at. */
  queuedAt: Millis;
}

/**
 * A priority queue of deadlines by key, optimized for deadlines that are usually postponed. Postponing costs one map
 * lookup, and the heap entry is corrected only when its old time is reached.
 */
export class DeadlineQueue {
  readonly #deadlines = new Map<string, Deadline>();
  #heap = new Heap<Entry>(compareEntries);

  get size(): number {
    return this.#deadlines.size;
  }

  /** Returns all keys that have a deadline. */
  keys(): Iterable<string> {
    return this.#deadlines.keys();
  }

  /** Sets or changes the deadline of `key`. */
  set(key: string, at: Millis): void {
    const known = this.#deadlines.get(key);
    if (known !== undefined && known.queuedAt <= at) {
      known.at = at;
      return;
    }
    // Any existing heap entry for this key becomes stale and will be skipped.
    this.#deadlines.set(key, { at, queuedAt: at });
    this.#heap.push({ key, at });
    if (this.#heap.size > 2 * this.#deadlines.size + staleEntriesMin) this.#rebuild();
  }

  get(key: string): Millis | undefined {
    return this.#deadlines.get(key)?.at;
  }

  delete(key: string): void {
    this.#deadlines.delete(key);
  }

  /** The earliest time at which `takeDue` may return a key. It can be too early, but never too late. */
  next(): Millis | undefined {
    this.#dropStale();
    return this.#heap.peek()?.at;
  }

  /** Removes and returns up to `countMax` keys whose deadline is at or before `now`, earliest first. */
  takeDue(now: Millis, countMax: number = Number.POSITIVE_INFINITY): readonly string[] {
    const due: string[] = [];
    while (due.length < countMax) {
      this.#dropStale();
      const top = this.#heap.peek();
      if (top === undefined || top.at > now) return due;
      this.#heap.pop();
      const deadline = this.#deadlines.get(top.key);
      if (deadline === undefined) continue;
      if (deadline.at <= now) {
        this.#deadlines.delete(top.key);
        due.push(top.key);
      } else {
        deadline.queuedAt = deadline.at;
        this.#heap.push({ key: top.key, at: deadline.at });
      }
    }
    return due;
  }

  /** Rebuilds the heap without stale entries, so that its size stays proportional to the number of deadlines. */
  #rebuild(): void {
    const entries = [...this.#deadlines].map(([key, deadline]) => {
      deadline.queuedAt = deadline.at;
      return { key, at: deadline.at };
    });
    this.#heap = new Heap(compareEntries, entries);
  }

  #dropStale(): void {
    for (let top = this.#heap.peek(); top !== undefined; top = this.#heap.peek()) {
      if (this.#deadlines.get(top.key)?.queuedAt === top.at) return;
      this.#heap.pop();
    }
  }
}

function compareEntries(left: Entry, right: Entry): number {
  if (left.at !== right.at) return left.at - right.at;
  if (left.key === right.key) return 0;
  return left.key < right.key ? -1 : 1;
}
