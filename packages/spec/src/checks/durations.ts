import type { Duration } from "@swarmkit/proto/types";
import { fromDuration } from "../duration.ts";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** The most seconds that fit in Go's `time.Duration` (about 292 years). Go peers reject larger values. */
const secondsMax = 9_223_372_036;

/** Whether every peer can decode the duration: it is in range, and seconds and nanos have the same sign. */
export function isValidDuration({ seconds, nanos }: Duration): boolean {
  if (Math.abs(seconds) > secondsMax || Math.abs(nanos) >= 1e9) return false;
  return seconds === 0 || nanos === 0 || seconds < 0 === nanos < 0;
}

/** Rejects a negative duration. The error message starts with `name`. */
export function checkNotNegative(
  duration: Duration | undefined,
  name: string,
): SpecRefusal | undefined {
  if (duration === undefined) return undefined;
  if (!isValidDuration(duration)) return outOfRange(name);
  if (fromDuration(duration) >= 0) return undefined;
  return refuse(`${name} cannot be negative`);
}

/** Rejects a duration below one millisecond, except zero, which means "not set". */
export function checkZeroOrMillisecond(
  duration: Duration | undefined,
  name: string,
): SpecRefusal | undefined {
  if (duration === undefined) return undefined;
  if (!isValidDuration(duration)) return outOfRange(name);
  const spanMs = fromDuration(duration);
  if (spanMs === 0 || spanMs >= 1) return undefined;
  return refuse(`${name} cannot be less than 1ms`);
}

function outOfRange(name: string): SpecRefusal {
  return refuse(`${name} is not a valid duration: it must be less than 292 years`);
}
