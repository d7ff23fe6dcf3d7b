// Before version 23, an engine that follows a log across a rotation can read the start of the new file twice.
import type { Timestamp } from "@swarmkit/proto/types";
import { compareTimestamps, fromTimestamp, type Millis } from "../../../../core/lib/time.ts";
import type { OutputPiece } from "../../executor/port.ts";

/** The API version of Docker 23. */
export const exactFollowApi = "1.42";

const newline = 0x0a;

/** The parts of a long line share a timestamp. */
interface Line {
  readonly timestamp: Timestamp;
  lastPart: Uint8Array;
  partCount: number;
  /** How many parts the engine has yet to repeat, after it has jumped back. */
  dueCount: number;
}

/** Recognizes repeated lines by their timestamps, which increase within each stream. */
export class ReplayFilter {
  readonly #newest = new Map<OutputPiece["stream"], Line>();

  isNew({ data, stream, timestamp }: OutputPiece, wallNow: Millis): boolean {
    if (timestamp === undefined) return true;
    const line = this.#newest.get(stream);
    const order = line === undefined ? 1 : compareTimestamps(timestamp, line.timestamp);
    // If the newest line is from the future, the clock was set back.
    if (line === undefined || order > 0 || Math.floor(fromTimestamp(line.timestamp)) > wallNow) {
      this.#newest.set(stream, { timestamp, lastPart: data, partCount: 1, dueCount: 0 });
      return true;
    }
    if (order < 0 || line.dueCount > 0) {
      line.dueCount = order < 0 ? line.partCount : line.dueCount - 1;
      return false;
    }
    if (line.lastPart.at(-1) !== newline) line.partCount += 1;
    // A coarse clock can give different short lines the same timestamp.
    else if (line.partCount > 1 || Buffer.compare(data, line.lastPart) === 0) return false;
    line.lastPart = data;
    return true;
  }
}
