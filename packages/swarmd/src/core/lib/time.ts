import type { Timestamp } from "@swarmkit/proto/types";

/** Milliseconds since the Unix epoch, or a duration in milliseconds. May be fractional. */
export type Millis = number;

/** Returns the earliest of several times, ignoring undefined values. */
export function earliest(instants: Iterable<Millis | undefined>): Millis | undefined {
  let first: Millis | undefined;
  for (const instant of instants) {
    if (instant !== undefined && (first === undefined || instant < first)) first = instant;
  }
  return first;
}

/** Converts a time to a protobuf timestamp. */
export function toTimestamp(now: Millis): Timestamp {
  const seconds = Math.floor(now / 1000);
  // Round down, so that `nanos` never reaches a full second.
  return { seconds, nanos: Math.floor((now - seconds * 1000) * 1e6) };
}

/** Converts a protobuf timestamp to a time, with double precision (currently about a microsecond). */
export function fromTimestamp(timestamp: Timestamp): Millis {
  return timestamp.seconds * 1000 + timestamp.nanos / 1e6;
}

/** Returns a negative number if `left` is earlier than `right`, and zero if they are equal to the nanosecond. */
export function compareTimestamps(left: Timestamp, right: Timestamp): number {
  return left.seconds - right.seconds || left.nanos - right.nanos;
}
