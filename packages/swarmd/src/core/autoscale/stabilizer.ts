// Delays scaling down: a service keeps the highest replica count that was recommended within its window.
import type { Millis } from "../lib/time.ts";

export const evaluationIntervalMs: Millis = 15_000;
/** After a longer gap between evaluations, nothing is known about the load in between. */
const gapMsMax: Millis = 2 * evaluationIntervalMs;

export class Stabilizer {
  /** Oldest first. At most 240, because the window is at most an hour. */
  #recent: { readonly at: Millis; readonly replicas: number }[] = [];

  /** Records a recommendation and returns the count to apply. */
  stabilize(current: number, recommended: number, windowMs: Millis, now: Millis): number {
    const last = this.#recent.at(-1);
    // Without history, as on a new leader, the current count stands for a whole window.
    const isContinuous = last !== undefined && now - last.at <= gapMsMax;
    this.#recent = this.#recent.filter(({ at }) => now - at < windowMs);
    this.#recent.push({
      at: now,
      replicas: isContinuous ? recommended : Math.max(current, recommended),
    });
    if (recommended >= current) return recommended;
    return Math.min(current, Math.max(...this.#recent.map(({ replicas }) => replicas)));
  }
}
