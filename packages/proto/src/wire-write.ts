// Runtime support for compiled encoders. These functions reject values that do not fit the field, whereas protobufjs
// would write 0 for a bigint and truncate a number that is too large.
import type Long from "long";
import protobuf from "protobufjs/minimal.js";
import { EncodeError } from "./errors.ts";

/** A protobufjs writer. */
export type Writer = protobuf.Writer;

const INT32_MIN = -0x80000000;
const INT32_MAX = 0x7fffffff;
const UINT32_MAX = 0xffffffff;
const UINT64_MAX = 0xffffffffffffffffn;

const DECIMAL = /^(?:0|[1-9][0-9]{0,19})$/;
const ENUM_NUMBER = /^#(?:0|-?[1-9][0-9]{0,9})$/;

/** Creates an empty writer. */
export function createWriter(): Writer {
  return new protobuf.BufferWriter();
}

/** Writes a string. A lone surrogate becomes U+FFFD, because UTF-8 cannot represent it. */
export function writeString(writer: Writer, value: string): void {
  writer.string(value.isWellFormed() ? value : value.toWellFormed());
}

/** The exact decimal values of a message's rounded integers, keyed by property. */
interface HasExact {
  readonly $exact?: Readonly<Record<string, string>>;
}

/** Writes an integer from 0 to 2^53-1, or a larger one preserved in the message's `$exact`. */
export function writeUint64(
  writer: Writer,
  value: unknown,
  place: string,
  message: HasExact,
): void {
  if (typeof value !== "number" || !Number.isSafeInteger(value) || value < 0) {
    writeExact(writer, value, place, message, "an integer from 0 to 2^53-1");
    return;
  }
  if (value <= UINT32_MAX) writer.uint32(value);
  else writer.uint64(value);
}

/** Writes an integer from -(2^53-1) to 2^53-1, or one preserved in `$exact`. */
export function writeInt64(writer: Writer, value: unknown, place: string, message: HasExact): void {
  if (typeof value !== "number" || !Number.isSafeInteger(value)) {
    writeExact(writer, value, place, message, "an integer from -(2^53-1) to 2^53-1");
    return;
  }
  if (value >= 0 && value <= UINT32_MAX) writer.uint32(value);
  else writer.int64(value);
}

/** Writes the exact value received from a peer. Throws if the field has changed since it was decoded. */
function writeExact(
  writer: Writer,
  value: unknown,
  place: string,
  { $exact }: HasExact,
  wanted: string,
): void {
  const exact = $exact?.[place.slice(place.indexOf(".") + 1)];
  if (exact === undefined || Number(exact) !== value) throw new EncodeError(place, wanted, value);
  writer.uint64(toLong(BigInt(exact)));
}

/** Writes an integer from 0 to 2^32-1. */
export function writeUint32(writer: Writer, value: unknown, place: string): void {
  if (!isIntegerWithin(value, 0, UINT32_MAX)) {
    throw new EncodeError(place, "an integer from 0 to 2^32-1", value);
  }
  writer.uint32(value);
}

/** Writes an integer from -2^31 to 2^31-1. */
export function writeInt32(writer: Writer, value: unknown, place: string): void {
  if (!isIntegerWithin(value, INT32_MIN, INT32_MAX)) {
    throw new EncodeError(place, "an integer from -2^31 to 2^31-1", value);
  }
  writer.int32(value);
}

/** Writes a decimal string from 0 to 2^64-1. */
export function writeDecimal(writer: Writer, value: unknown, place: string): void {
  if (typeof value !== "string" || !DECIMAL.test(value)) throw badDecimal(place, value);
  const small = Number(value);
  if (Number.isSafeInteger(small)) {
    writer.uint64(small);
    return;
  }
  const big = BigInt(value);
  if (big > UINT64_MAX) throw badDecimal(place, value);
  writer.uint64(toLong(big));
}

/** Writes an enum value given by name, or as `#` and a number, the form that `decode` uses for unknown values. */
export function writeEnum(
  writer: Writer,
  value: unknown,
  numbers: Readonly<Record<string, number>>,
  place: string,
): void {
  writer.int32(toEnumNumber(value, numbers, place));
}

/** Returns the number of an enum value. `numbers` must have no inherited properties. */
export function toEnumNumber(
  value: unknown,
  numbers: Readonly<Record<string, number>>,
  place: string,
): number {
  if (typeof value === "string") {
    const number = numbers[value];
    if (number !== undefined) return number;
    if (ENUM_NUMBER.test(value)) {
      const parsed = Number(value.slice(1));
      if (isIntegerWithin(parsed, INT32_MIN, INT32_MAX)) return parsed;
    }
  }
  const names = Object.keys(numbers).join(", ");
  throw new EncodeError(place, `one of ${names}, or # followed by a number`, value);
}

function isIntegerWithin(value: unknown, min: number, max: number): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= min && value <= max;
}

function badDecimal(place: string, value: unknown): EncodeError {
  return new EncodeError(place, "a decimal string from 0 to 2^64-1", value);
}

/** Builds only the Long fields that the writer reads, which avoids loading the long library. */
function toLong(value: bigint): Long {
  return { low: toLow(value), high: toLow(value >> 32n), unsigned: true } as Long;
}

function toLow(value: bigint): number {
  return Number(BigInt.asIntN(32, value));
}
