import type { Millis } from "../lib/time.ts";
import {
  heartbeatPeriodMsOverloaded,
  overloadFactorMax,
  overloadWindowMs,
  recoveryWindowMs,
} from "./limits.ts";

/**
 * Detects overload from the lateness of this manager's own timers, and lengthens the heartbeat period in response. A
 * manager that cannot keep up with heartbeats would lose sessions, which would increase its load further.
 */
export class Overload {
  #factor = 1;
  #changedAt: Millis = Number.NEGATIVE_INFINITY;

  /** Records whether a timer fired late. */
  note(isLate: boolean, now: Millis): void {
    if (now - this.#changedAt < (isLate ? overloadWindowMs : recoveryWindowMs)) return;
    if (!isLate && this.#factor === 1) return;
    this.#factor = isLate ? Math.min(this.#factor * 2, overloadFactorMax) : this.#factor / 2;
    this.#changedAt = now;
  }

  /** Returns the heartbeat period adjusted for overload. */
  stretch(periodMs: Millis): Millis {
    return Math.max(periodMs, Math.min(periodMs * this.#factor, heartbeatPeriodMsOverloaded));
  }
}
