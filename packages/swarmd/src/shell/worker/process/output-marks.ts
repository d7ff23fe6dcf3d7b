// Records the size of a log file over time, in a separate file with three doubles per record, oldest first. Positions
// count from the task's first byte of output and are not affected by rotation.
import { appendFileSync, writeFileSync } from "node:fs";
import type { Timestamp } from "@swarmkit/proto/types";
import { type Millis, toTimestamp } from "../../../core/lib/time.ts";
import { readPart, sizeOf } from "./file-part.ts";

/** The extent of the log file at one point in time. */
export interface OutputMark {
  readonly atMs: Millis;
  /** The position of the file's first byte. */
  readonly start: number;
  readonly end: number;
}

const fieldBytes = Float64Array.BYTES_PER_ELEMENT;
const markBytes = 3 * fieldBytes;
const none: OutputMark = { atMs: 0, start: 0, end: 0 };

export class OutputMarks {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  get count(): number {
    return Math.floor(sizeOf(this.#path) / markBytes);
  }

  last(): OutputMark {
    const { count } = this;
    return count === 0 ? none : this.load({ from: count - 1 }).at(0);
  }

  append({ atMs, start, end }: OutputMark): void {
    appendFileSync(this.#path, encode([atMs, start, end]), { mode: 0o600 });
  }

  /** Keeps only the newest `keptMax` marks and appends a new one. */
  renew(keptMax: number, { atMs, start, end }: OutputMark): void {
    const offset = Math.max(0, this.count - keptMax) * markBytes;
    const kept = readPart(this.#path, { offset, bytesMax: keptMax * markBytes });
    writeFileSync(this.#path, Buffer.concat([kept, encode([atMs, start, end])]), { mode: 0o600 });
  }

  load({ from }: { readonly from: number } = { from: 0 }): MarkTable {
    return new MarkTable(readPart(this.#path, { offset: from * markBytes, bytesMax: Infinity }));
  }
}

/** Marks in memory. */
export class MarkTable {
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  at(index: number): OutputMark {
    const offset = index * markBytes;
    return {
      atMs: this.#bytes.readDoubleLE(offset),
      start: this.#bytes.readDoubleLE(offset + fieldBytes),
      end: this.#bytes.readDoubleLE(offset + 2 * fieldBytes),
    };
  }

  /** The last position that has a timestamp. */
  get end(): number {
    const { length } = this.#bytes;
    return length === 0 ? 0 : this.at(length / markBytes - 1).end;
  }

  /**
   * Returns the time at which the byte before this position was first seen, plus one nanosecond per byte since the
   * previous mark. Every line thus has a unique timestamp, from which a reader can resume.
   */
  timeOf(position: number): Timestamp {
    let [low, high] = [0, this.#bytes.length / markBytes - 1];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.at(middle).end < position) low = middle + 1;
      else high = middle;
    }
    if (high < 0) return toTimestamp(0);
    const { seconds, nanos } = toTimestamp(this.at(low).atMs);
    const bytesBefore = position - (low === 0 ? 0 : this.at(low - 1).end);
    const total = nanos + Math.max(0, bytesBefore);
    return { seconds: seconds + Math.floor(total / 1e9), nanos: total % 1e9 };
  }
}

function encode(fields: readonly number[]): Buffer {
  const bytes = Buffer.alloc(markBytes);
  for (const [index, field] of fields.entries()) bytes.writeDoubleLE(field, index * fieldBytes);
  return bytes;
}
