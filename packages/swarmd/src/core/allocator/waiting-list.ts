import { addTo, removeFrom } from "../lib/keyed.ts";

/** Maps wait keys to waiters. A waiter may wait on several keys, and is retried when any of them is signaled. */
export class WaitingList {
  readonly #keys = new Map<string, readonly string[]>();
  readonly #waiters = new Map<string, Set<string>>();

  /** Replaces the keys that `waiter` waits on. If they are unchanged, the waiter keeps its position in the queue. */
  set(waiter: string, keys: readonly string[]): void {
    const before = this.#keys.get(waiter) ?? [];
    if (before.length === keys.length && before.every((key, at) => key === keys[at])) return;
    for (const key of before) removeFrom(this.#waiters, key, waiter);
    if (keys.length === 0) this.#keys.delete(waiter);
    else this.#keys.set(waiter, keys);
    for (const key of keys) addTo(this.#waiters, key, waiter);
  }

  /** Returns all waiters. */
  waiters(): Iterable<string> {
    return this.#keys.keys();
  }

  hasWaiters(key: string): boolean {
    return this.#waiters.has(key);
  }

  isWaiting(waiter: string, key: string): boolean {
    return this.#waiters.get(key)?.has(waiter) ?? false;
  }

  /** Returns the waiters for `key` in arrival order. */
  waitersOf(key: string): readonly string[] {
    return [...(this.#waiters.get(key) ?? [])];
  }
}
