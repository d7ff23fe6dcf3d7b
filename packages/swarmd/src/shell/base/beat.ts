// Aligns periodic checks, so that those whose periods share a multiple run in one wakeup. On an idle host, waking up with
// cold caches costs more than most checks.
import type { Millis } from "../../core/lib/time.ts";
import type { Clock } from "./clock.ts";

/** Beats count from a clock's first use. Counted from the epoch, they would synchronize all nodes of a swarm. */
const origins = new WeakMap<Clock, Millis>();

/** The time at which all periods begin. It is whole, so that sums with it are exact. */
export function originOf(clock: Clock): Millis {
  const origin = origins.get(clock) ?? Math.floor(clock.now());
  origins.set(clock, origin);
  return origin;
}

/** The time until the next multiple of the period: more than zero, and at most the period. */
export function untilBeat(clock: Clock, periodMs: Millis): Millis {
  const origin = originOf(clock);
  return periodMs - ((clock.now() - origin) % periodMs);
}
