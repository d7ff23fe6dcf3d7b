// One of a task's log files. The task's output is appended to it without swarmd, so swarmd can neither block the task
// nor lose output by being down. swarmd rotates the file when it grows too large and periodically records its size. A
// line's timestamp is the time at which it was first seen.
//
//   stdout.log        the current file
//   stdout.log.1      the tail of the previous file
//   stdout.log.times  the recorded sizes and times (marks)
import { appendFileSync, truncateSync, writeFileSync } from "node:fs";
import type { Millis } from "../../../core/lib/time.ts";
import { readPart, sizeOf } from "./file-part.ts";
import { type MarkTable, type OutputMark, OutputMarks } from "./output-marks.ts";

/** The size at which a log file is rotated. One previous file is kept. */
export const logBytesMax: number = 8 * 2 ** 20;

/** Maximum size of the tail that is kept on rotation. A task can write any amount between two checks. */
const keptBytesMax = 2 * logBytesMax;

/** The number of marks at which the file is also rotated, for tasks that write a little all the time. */
export const marksMax = 50_000;

export class OutputFile {
  readonly path: string;
  readonly #marks: OutputMarks;

  constructor(path: string) {
    this.path = path;
    this.#marks = new OutputMarks(`${path}.times`);
  }

  /** Records the file's size if it has grown. Readers see only recorded output. */
  mark(now: Millis): OutputMark {
    const last = this.#marks.last();
    const end = last.start + sizeOf(this.path);
    if (end <= last.end) return last;
    const mark = { atMs: now, start: last.start, end };
    this.#marks.append(mark);
    return mark;
  }

  /**
   * Rotates the file if it is too large. Only the tail is kept, because a task may have written more than there is time
   * or space to copy. Output written in the few microseconds between the last read and the truncation is lost, because
   * the task is never blocked.
   */
  trim(now: Millis): void {
    const { start, end } = this.mark(now);
    if (end - start <= logBytesMax && this.#marks.count <= marksMax) return;
    this.#keepTail(this.path, end - start);
    const newStart = end + this.#setAsideRest(end - start);
    // The file is open in append mode, so writing continues at the new end.
    truncateSync(this.path);
    this.#marks.renew(marksMax / 2, { atMs: now, start: newStart, end: newStart });
    const keptBytes = sizeOf(`${this.path}.1`);
    if (keptBytes > keptBytesMax) this.#keepTail(`${this.path}.1`, keptBytes);
  }

  /** Replaces the previous file with the tail of the first `sizeBytes` of `source`. */
  #keepTail(source: string, sizeBytes: number): void {
    const offset = Math.max(0, sizeBytes - keptBytesMax);
    const kept = readPart(source, { offset, bytesMax: sizeBytes - offset });
    writeFileSync(`${this.path}.1`, kept, { mode: 0o600 });
  }

  /** Copies the output that arrived during the first copy, and returns its size in bytes. */
  #setAsideRest(offset: number): number {
    let bytes = 0;
    // Give up if the task writes faster than the copy can keep up.
    while (bytes < keptBytesMax) {
      const part = readPart(this.path, { offset: offset + bytes, bytesMax: keptBytesMax - bytes });
      if (part.length === 0) break;
      appendFileSync(`${this.path}.1`, part);
      bytes += part.length;
    }
    return bytes;
  }

  /** Reads from a position, or from the oldest available byte if that position has been rotated away. */
  read(position: number, bytesMax: number): { readonly position: number; readonly bytes: Buffer } {
    const { start, end } = this.#marks.last();
    if (position >= start) {
      const part = { offset: position - start, bytesMax: Math.min(bytesMax, end - position) };
      return { position, bytes: readPart(this.path, part) };
    }
    const before = `${this.path}.1`;
    const beforeStart = start - sizeOf(before);
    const from = Math.max(position, beforeStart);
    return { position: from, bytes: readPart(before, { offset: from - beforeStart, bytesMax }) };
  }

  times(): MarkTable {
    return this.#marks.load();
  }
}
