import type { Millis } from "../lib/time.ts";

/**
 * Measures for how long conditions have held in consecutive passes. A new leader starts again, so neither its clock
 * nor the time without a leader can make it give up on a machine early.
 */
export class Stopwatch {
  #previous = new Map<string, Millis>();
  #current = new Map<string, Millis>();
  #now: Millis = 0;

  beginPass(now: Millis): void {
    this.#previous = this.#current;
    this.#current = new Map();
    this.#now = now;
  }

  /** Notes that the condition holds in this pass. */
  hasHeld(condition: string, spanMs: Millis): boolean {
    const since = this.#previous.get(condition) ?? this.#now;
    this.#current.set(condition, since);
    return this.#now - since >= spanMs;
  }
}
