// Detects a service whose tasks never become measurable. It goes by time, because the store may keep no failed tasks.
import type { Millis } from "../lib/time.ts";
import type { Observation } from "./observe.ts";

/** The time allowed for scheduling and starting a task, in addition to its warm-up. */
export const startupMsMax: Millis = 60_000;

export class StallDetector {
  #since: Millis | undefined;

  /** Records an observation. Returns the cause once no task has been warm for `graceMs`. */
  check(
    { measured, missing, unscheduledCount }: Observation,
    graceMs: Millis,
    now: Millis,
  ): string | undefined {
    this.#since = measured.length + missing.length > 0 ? undefined : (this.#since ?? now);
    if (this.#since === undefined || now - this.#since < graceMs) return undefined;
    return unscheduledCount > 0
      ? "tasks are waiting for a node"
      : "no task has kept running for the warm-up time";
  }
}
