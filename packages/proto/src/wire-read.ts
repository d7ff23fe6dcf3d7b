// Runtime support for compiled decoders. `reader.len` always marks the end of the current message, so these functions
// cannot read past it.
import protobuf from "protobufjs/minimal.js";
import { DecodeError } from "./errors.ts";

/** A protobufjs reader over a Buffer. */
export type Reader = protobuf.Reader;

/** Offsets of unknown fields in the input, as a flat list of start and end pairs. */
export type Ranges = number[];

/** A 64-bit varint does not fit in a number, so it is read in parts of 28, 28 and 8 bits. */
const PART = 0x10000000;
const PART_MASK = PART - 1;

/** The maximum length of a 64-bit varint. */
const VARINT_BYTES_MAX = 10;

let low = 0;
let middle = 0;
let high = 0;
/** The last inexact integer that was read, in decimal. */
let lastInexact = "0";

/** Creates a reader without copying the bytes. */
export function createReader(bytes: Uint8Array): Reader {
  return new protobuf.BufferReader(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength));
}

/** Limits the reader to a length-delimited value. Returns the previous limit for the caller to restore. */
export function enter(reader: Reader): number {
  const size = reader.uint32();
  const outerEnd = reader.len;
  const end = reader.pos + size;
  if (end > outerEnd) {
    throw new RangeError(`length ${size} exceeds the remaining ${outerEnd - reader.pos} bytes`);
  }
  reader.len = end;
  return outerEnd;
}

/** Reads a string. Invalid UTF-8 becomes U+FFFD, because Go peers do not reject it. */
export function readString(reader: Reader): string {
  return reader.string();
}

/** Copies the bytes, so that a small value does not keep the entire input in memory. */
export function readBytes(reader: Reader): Uint8Array {
  return new Uint8Array(reader.bytes());
}

/** Returns a view of the input. */
export function viewBytes(reader: Reader): Uint8Array {
  const { buffer, byteOffset, length } = reader.bytes();
  return new Uint8Array(buffer, byteOffset, length);
}

/**
 * Reads a uint64, rounding to the nearest number if necessary. The caller detects rounding with isInexact() and
 * preserves the original value with keepExact().
 */
export function readUint64(reader: Reader): number {
  const first = reader.buf[reader.pos];
  if (first !== undefined && first < 0x80 && reader.pos < reader.len) {
    reader.pos++;
    return first;
  }
  readParts(reader);
  const value = low + middle * PART;
  return high === 0 && value <= Number.MAX_SAFE_INTEGER ? value : approximate(joinParts());
}

/** Reads an int64, rounding like readUint64(). */
export function readInt64(reader: Reader): number {
  const first = reader.buf[reader.pos];
  if (first !== undefined && first < 0x80 && reader.pos < reader.len) {
    reader.pos++;
    return first;
  }
  readParts(reader);
  if (high < 0x80) {
    const value = low + middle * PART;
    return high === 0 && value <= Number.MAX_SAFE_INTEGER ? value : approximate(joinParts());
  }
  // Two's complement: invert all bits and add one.
  const size = (~low & PART_MASK) + (~middle & PART_MASK) * PART + 1;
  const isExact = high === 0xff && size <= Number.MAX_SAFE_INTEGER;
  return isExact ? -size : approximate(BigInt.asIntN(64, joinParts()));
}

/** Reports whether a 64-bit integer is outside the safe integer range. */
export function isInexact(value: number): boolean {
  return value > Number.MAX_SAFE_INTEGER || value < Number.MIN_SAFE_INTEGER;
}

/** Adds the last inexact integer to a message's `$exact` values. */
export function keepExact(
  exact: Record<string, string> | undefined,
  property: string,
): Record<string, string> {
  return { ...exact, [property]: lastInexact };
}

/** Rejects an inexact integer in a message where rounding is unacceptable. */
export function refuseInexact(place: string): never {
  throw new DecodeError(place, "integer exceeds 53 bits and cannot be represented exactly");
}

/** Reads a uint64 as a decimal string. */
export function readDecimal(reader: Reader): string {
  readParts(reader);
  const value = low + middle * PART;
  return high === 0 && value <= Number.MAX_SAFE_INTEGER ? String(value) : String(joinParts());
}

/** Reads an enum value as its name, or as `#` followed by the number if it is unknown. */
export function readEnum(reader: Reader, names: readonly (string | undefined)[]): string {
  const value = reader.int32();
  return names[value] ?? `#${value}`;
}

/**
 * Skips an unknown field and records its offsets. A known field with the wrong wire type is rejected instead, because
 * Go peers would fail on it if it were forwarded.
 */
export function skipUnknown(
  reader: Reader,
  tag: number,
  start: number,
  ranges: Ranges | undefined,
): Ranges {
  reader.skipType(tag & 7, 0, tag >>> 3);
  if (ranges === undefined) return [start, reader.pos];
  if (ranges[ranges.length - 1] === start) ranges[ranges.length - 1] = reader.pos;
  else ranges.push(start, reader.pos);
  return ranges;
}

/** Concatenates the unknown fields and appends them to those of an earlier occurrence of the message. */
export function collectUnknown(
  reader: Reader,
  ranges: Ranges,
  earlier: Uint8Array[] | undefined,
): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let index = 0; index < ranges.length; index += 2) {
    parts.push(reader.buf.subarray(ranges[index], ranges[index + 1]));
  }
  const piece = new Uint8Array(Buffer.concat(parts));
  if (earlier === undefined) return [piece];
  earlier.push(piece);
  return earlier;
}

/** Reads a varint into `low`, `middle` and `high`. */
function readParts(reader: Reader): void {
  low = 0;
  middle = 0;
  high = 0;
  const { buf, len } = reader;
  for (let index = 0; index < VARINT_BYTES_MAX; index++) {
    if (reader.pos >= len) throw new RangeError("varint is truncated");
    const byte = buf[reader.pos++] ?? 0;
    const bits = byte & 0x7f;
    if (index < 4) low |= bits << (7 * index);
    else if (index < 8) middle |= bits << (7 * (index - 4));
    else high |= (bits << (7 * (index - 8))) & 0xff;
    if (byte < 0x80) return;
  }
  throw new RangeError("varint is longer than ten bytes");
}

function joinParts(): bigint {
  return (BigInt(high) << 56n) | (BigInt(middle) << 28n) | BigInt(low);
}

function approximate(value: bigint): number {
  lastInexact = String(value);
  return Number(value);
}
