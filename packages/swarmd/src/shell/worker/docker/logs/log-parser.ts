// Parses the engine's log stream, requested with timestamps and details. Each entry has the form
//
//   2026-01-02T03:04:05.000000006Z name=value,other=value text
//
// Without a TTY, each entry is framed by the stream number, three zero bytes and a 4-byte length. HTTP chunks can end
// at any byte.

import type { LogAttr } from "@swarmkit/proto/types";
import { parseTimestamp } from "../../../log-search/records.ts";
import { ExecutorError, type OutputPiece } from "../../executor/port.ts";

const headerBytes = 8;
/** Maximum frame size. The engine splits lines at 16 KiB, but third-party log drivers may not. */
const frameBytesMax = 4 * 2 ** 20;
/**
 * The engine splits longer lines into records of this size. A TTY stream concatenates them, so each record's timestamp
 * and details appear in the middle of the text.
 */
const recordBytes = 16 * 2 ** 10;

type Head = Pick<OutputPiece, "timestamp" | "attrs">;

const timeBytesMax = 40;
/** Matches the start of a record. */
const timePattern = /^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+(?:Z|[-+][0-9:]+) /;

const newline = 0x0a;
const blank = 0x20;

/** Splits a log stream into entries. */
export interface LogParser {
  /** Returns the entries that this chunk completes. Throws an `ExecutorError` on malformed input. */
  push(chunk: Buffer): readonly OutputPiece[];
  /** Returns any remaining entry at the end of the stream. */
  finish(): readonly OutputPiece[];
}

/** Parses the logs of containers without a TTY, which multiplex stdout and stderr in frames. */
export class FrameLogParser implements LogParser {
  #rest: Buffer = Buffer.alloc(0);

  push(chunk: Buffer): readonly OutputPiece[] {
    let rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const pieces: OutputPiece[] = [];
    while (rest.length >= headerBytes) {
      const bytes = rest.readUInt32BE(4);
      if (bytes > frameBytesMax) throw broken(`frame of ${bytes} bytes is too large`);
      if (rest.length < headerBytes + bytes) break;
      const payload = rest.subarray(headerBytes, headerBytes + bytes);
      pieces.push({ stream: toStream(rest[0], payload), ...parsePiece(payload) });
      rest = rest.subarray(headerBytes + bytes);
    }
    this.#rest = rest;
    return pieces;
  }

  /** Drops a partial frame from an interrupted stream. It is either read again or lost. */
  finish(): readonly OutputPiece[] {
    return [];
  }
}

/** Parses the logs of containers with a TTY, which are a single stream of lines. */
export class TerminalLogParser implements LogParser {
  #rest: Buffer = Buffer.alloc(0);
  /** The header of a line that spans several records. All parts use the first record's timestamp. */
  #head: Head | undefined;
  /** The remaining capacity of the current record, or 0 at a record boundary. */
  #recordBytesLeft = 0;

  push(chunk: Buffer): readonly OutputPiece[] {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const pieces: OutputPiece[] = [];
    while (this.#recordBytesLeft > 0 || this.#beginRecord()) {
      const lineBytes = this.#rest.indexOf(newline) + 1;
      const isLineOver = lineBytes !== 0 && lineBytes <= this.#recordBytesLeft;
      if (!isLineOver && this.#rest.length < this.#recordBytesLeft) break;
      pieces.push(this.#take(isLineOver ? lineBytes : this.#recordBytesLeft));
      if (isLineOver) this.#head = undefined;
    }
    return pieces;
  }

  finish(): readonly OutputPiece[] {
    if (this.#rest.length === 0) return [];
    if (this.#recordBytesLeft === 0 && !this.#beginRecord()) throw broken("incomplete line");
    return [this.#take(this.#rest.length)];
  }

  #take(bytes: number): OutputPiece {
    const data = this.#rest.subarray(0, bytes);
    this.#rest = this.#rest.subarray(bytes);
    this.#recordBytesLeft = 0;
    const { timestamp, attrs } = this.#head ?? { timestamp: undefined, attrs: [] };
    return { timestamp, attrs, data, stream: "LOG_STREAM_STDOUT" };
  }

  /** Consumes a record's header. Returns false if more data is needed. */
  #beginRecord(): boolean {
    const beginning = this.#rest.toString("latin1", 0, timeBytesMax);
    // Third-party log drivers may split lines at other lengths, or not at all.
    const goesOn = this.#head !== undefined && !timePattern.test(beginning);
    if (goesOn && beginning.length < timeBytesMax && /^[-+0-9T:.Z]*$/.test(beginning)) return false;
    if (!goesOn) {
      const headBytes = findHeadEnd(this.#rest);
      if (headBytes === 0 && this.#rest.length < recordBytes) return false;
      const { data: _, ...head } = parsePiece(this.#rest);
      this.#head ??= head;
      this.#rest = this.#rest.subarray(headBytes);
    }
    this.#recordBytesLeft = recordBytes;
    return true;
  }
}

/** Returns the offset after the timestamp and details, each followed by a space, or 0 if they are incomplete. */
function findHeadEnd(payload: Buffer): number {
  const timeEnd = payload.indexOf(blank);
  return timeEnd === -1 ? 0 : payload.indexOf(blank, timeEnd + 1) + 1;
}

function toStream(number: number | undefined, payload: Buffer): OutputPiece["stream"] {
  if (number === 1) return "LOG_STREAM_STDOUT";
  if (number === 2) return "LOG_STREAM_STDERR";
  // Stream 3 carries an error message from the engine itself.
  if (number === 3) throw new ExecutorError("failed", payload.toString().trim());
  throw broken(`unknown stream ${number}`);
}

function parsePiece(payload: Buffer): Omit<OutputPiece, "stream"> {
  const timeEnd = payload.indexOf(blank);
  const attrsEnd = payload.indexOf(blank, timeEnd + 1);
  const timestamp = parseTimestamp(payload.toString("latin1", 0, Math.max(0, timeEnd)));
  if (timestamp === undefined || attrsEnd === -1) throw broken("line without a timestamp");
  const attrs = parseAttrs(payload.toString("latin1", timeEnd + 1, attrsEnd));
  return { timestamp, attrs, data: payload.subarray(attrsEnd + 1) };
}

/** Parses URL-encoded pairs separated by commas. */
function parseAttrs(text: string): readonly LogAttr[] {
  if (text === "") return [];
  return text.split(",").map((pair) => {
    const [[key, value] = ["", ""]] = new URLSearchParams(pair);
    return { key, value };
  });
}

function broken(what: string): ExecutorError {
  return new ExecutorError("failed", `invalid log stream from the Docker Engine: ${what}`);
}
