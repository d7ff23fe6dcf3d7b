import type { Duration } from "@swarmkit/proto/types";

/** Converts milliseconds to a protobuf duration. Negative durations have negative nanoseconds. */
export function toDuration(spanMs: number): Duration {
  const seconds = Math.trunc(spanMs / 1000);
  return { seconds, nanos: Math.trunc((spanMs - seconds * 1000) * 1e6) };
}

/** Converts a protobuf duration to milliseconds. */
export function fromDuration({ seconds, nanos }: Duration): number {
  return seconds * 1000 + nanos / 1e6;
}
