// Before version 23, an engine that follows a log across a rotation can read the start of the new file twice.
import type { Timestamp } from "@swarmkit/proto/types";
import { compareTimestamps, fromTimestamp, type Millis } from "../../../core/lib/time.ts";
import type { OutputPiece } from "../executor/port.ts";

/** The API version of Docker 23. */
export const exactFollowApi = "1.42";

const newline = 0x0a;

interface Position {
  /** The first part of the newest line. */
  newest?: { readonly timestamp: Timestamp; readonly data: Uint8Array };
  isReplaying: boolean;
  isWithinLine: boolean;
}

/** Recognizes repeated lines by their timestamps, which increase within each stream. */
export class ReplayFilter {
  readonly #positions = new Map<OutputPiece["stream"], Position>();

  isNew({ data, stream, timestamp }: OutputPiece, wallNow: Millis): boolean {
    const position = this.#positions.get(stream) ?? { isReplaying: false, isWithinLine: false };
    this.#positions.set(stream, position);
    if (!position.isWithinLine && timestamp !== undefined) {
      position.isReplaying = isRepeated(position, { data, timestamp }, wallNow);
      if (!position.isReplaying) position.newest = { data, timestamp };
    }
    position.isWithinLine = data.at(-1) !== newline;
    return !position.isReplaying;
  }
}

function isRepeated(
  { isReplaying, newest }: Position,
  line: NonNullable<Position["newest"]>,
  wallNow: Millis,
): boolean {
  // If the newest line is from the future, the clock was set back.
  if (newest === undefined || Math.floor(fromTimestamp(newest.timestamp)) > wallNow) return false;
  const order = compareTimestamps(line.timestamp, newest.timestamp);
  return (
    order < 0 || (order === 0 && (isReplaying || Buffer.compare(line.data, newest.data) === 0))
  );
}
