import type { Millis } from "../core/lib/time.ts";
import type { CancelTimer, Clock } from "../shell/base/clock.ts";
import { testEpoch } from "./builders.ts";

interface Timer {
  readonly atMs: Millis;
  readonly fire: () => void;
}

/**
 * A clock that advances only when the test advances it. With `isEager`, it jumps to the next timer whenever the program
 * is idle.
 */
export class ManualClock implements Clock {
  #now: Millis = testEpoch;
  readonly #isEager: boolean;
  readonly #timers: Set<Timer> = new Set();
  readonly #awaitingTimer: (() => void)[] = [];

  constructor(options: { readonly isEager?: boolean } = {}) {
    this.#isEager = options.isEager ?? false;
  }

  now(): Millis {
    return this.#now;
  }

  setTimer(atMs: Millis, fire: () => void): CancelTimer {
    const timer = { atMs, fire };
    this.#timers.add(timer);
    for (const resolve of this.#awaitingTimer.splice(0)) resolve();
    if (this.#isEager) setImmediate(() => this.#fireFirst(Infinity));
    return () => this.#timers.delete(timer);
  }

  /** Advances the clock by `durationMs`, firing due timers in order. */
  advance(durationMs: Millis): void {
    const until = this.#now + durationMs;
    while (this.#fireFirst(until));
    this.#now = until;
  }

  /** Returns the deadline of the earliest timer. */
  nextTimer(): Millis | undefined {
    return this.#first()?.atMs;
  }

  /** Waits until a timer is set, and returns the time until the earliest one is due. */
  async untilTimer(): Promise<Millis> {
    for (;;) {
      const atMs = this.nextTimer();
      if (atMs !== undefined) return atMs - this.#now;
      await new Promise<void>((resolve) => this.#awaitingTimer.push(resolve));
    }
  }

  #first(): Timer | undefined {
    return [...this.#timers].sort((left, right) => left.atMs - right.atMs)[0];
  }

  #fireFirst(until: Millis): boolean {
    const first = this.#first();
    if (first === undefined || first.atMs > until) return false;
    this.#timers.delete(first);
    this.#now = Math.max(this.#now, first.atMs);
    first.fire();
    return true;
  }
}
