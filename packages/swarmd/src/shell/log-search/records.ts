// The format in which logs are searched and archived: that of Docker's json-file driver, so that the engine's files need
// no conversion. Each record is a line of JSON:
//
//   {"log":"text\n","stream":"stdout","attrs":{"name":"value"},"time":"2026-01-02T03:04:05.6Z"}
//
// Output that is not UTF-8 has its exact bytes in an additional field, `base64`.

import { isUtf8 } from "node:buffer";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import type { LogMessage, Timestamp } from "@swarmkit/proto/types";

export type LogEntry = Pick<LogMessage, "timestamp" | "stream" | "data" | "attrs">;

/** Records, in chunks that can end at any byte. */
export type LogRecords = AsyncIterable<Buffer>;

/** The preferred chunk size. Searching one chunk blocks the event loop for a few milliseconds at most. */
export const chunkBytes: number = 120 * 1024;

/** A longer line stays in parts. */
const lineBytesMax = 2 ** 20;
/** Above any valid record, even if every byte is escaped. */
const recordBytesMax = 16 * 2 ** 20;
const newline = 0x0a;

/** Joins the parts of long lines, which the other stream's entries may separate. */
export class LineJoiner {
  readonly #open = new Map<LogEntry["stream"], LogEntry>();

  get isWithinLine(): boolean {
    return this.#open.size > 0;
  }

  /** Returns the line that the entry completes, with the time of its first part. */
  push(entry: LogEntry): LogEntry | undefined {
    const start = this.#open.get(entry.stream);
    const line = start ? { ...start, data: Buffer.concat([start.data, entry.data]) } : entry;
    const isComplete = line.data.at(-1) === newline || line.data.length >= lineBytesMax;
    if (isComplete) this.#open.delete(entry.stream);
    else this.#open.set(entry.stream, line);
    return isComplete ? line : undefined;
  }

  /** Returns the last lines of the log, if they have no newline. */
  finish(): readonly LogEntry[] {
    return [...this.#open.values()];
  }
}

export async function* toRecords(batches: AsyncIterable<readonly LogEntry[]>): LogRecords {
  const joiner = new LineJoiner();
  for await (const entries of batches) {
    yield formatRecords(entries.flatMap((entry) => joiner.push(entry) ?? []));
  }
  yield formatRecords(joiner.finish());
}

/** Moves the chunk boundaries to the ends of records, and drops a last record that is still being written. */
export async function* alignRecords(chunks: LogRecords): LogRecords {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    countBulkData(chunk);
    const start = chunk.indexOf(newline) + 1;
    if (start === 0) {
      // The remainder of an oversized record counts as a damaged one.
      rest = rest.length > recordBytesMax ? chunk : Buffer.concat([rest, chunk]);
      continue;
    }
    const end = chunk.lastIndexOf(newline) + 1;
    yield Buffer.concat([rest, chunk.subarray(0, start)]);
    yield chunk.subarray(start, end);
    rest = chunk.subarray(end);
  }
}

/** Returns undefined for a damaged record. */
export function parseRecord(text: string): LogEntry | undefined {
  try {
    const { attrs, base64, log = "", stream, time } = JSON.parse(text);
    const timestamp = parseTimestamp(time);
    if (timestamp === undefined || typeof log !== "string") return undefined;
    return {
      timestamp,
      stream: stream === "stderr" ? "LOG_STREAM_STDERR" : "LOG_STREAM_STDOUT",
      data: typeof base64 === "string" ? Buffer.from(base64, "base64") : Buffer.from(log),
      attrs: Object.entries(attrs ?? {}).map(([key, value]) => ({ key, value: String(value) })),
    };
  } catch {
    return undefined;
  }
}

/** Parses RFC 3339 with nanoseconds. Some log drivers use local time. */
export function parseTimestamp(text: string): Timestamp | undefined {
  const match = /^([-0-9]+T[0-9:]+)(?:\.([0-9]{1,9}))?(Z|[-+][0-9]{2}:[0-9]{2})$/.exec(text);
  if (match === null) return undefined;
  const [, time = "", fraction = "", zone = ""] = match;
  const seconds = Date.parse(`${time}${zone}`) / 1000;
  if (Number.isNaN(seconds)) return undefined;
  return { seconds, nanos: Number(fraction.padEnd(9, "0")) };
}

/** Formats a time in UTC, without fraction and zone. The results sort as the times do. */
export function formatSeconds(seconds: number): string {
  const endOfYear9999 = 253_402_300_799;
  return new Date(Math.min(Math.max(seconds, 0), endOfYear9999) * 1000).toISOString().slice(0, 19);
}

export function asBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}

function formatRecords(lines: readonly LogEntry[]): Buffer {
  return Buffer.from(lines.map(formatRecord).join(""));
}

function formatRecord({ attrs, data, stream, timestamp }: LogEntry): string {
  const { seconds = 0, nanos = 0 } = timestamp ?? {};
  const record = {
    log: asBuffer(data).toString(),
    stream: stream === "LOG_STREAM_STDERR" ? "stderr" : "stdout",
    ...(!isUtf8(data) && { base64: asBuffer(data).toString("base64") }),
    ...(attrs.length > 0 && {
      attrs: Object.fromEntries(attrs.map(({ key, value }) => [key, value])),
    }),
    time: `${formatSeconds(seconds)}.${String(nanos).padStart(9, "0")}Z`,
  };
  return `${JSON.stringify(record)}\n`;
}
