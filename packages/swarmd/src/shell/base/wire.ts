/**
 * A minimal protobuf writer and reader for Raft log messages that are on the hot path or not part of the published
 * protocol (walpb, snappb). The reader is strict and treats anything unexpected as corruption.
 */

/** Thrown by the reader for a malformed message. */
export class WireError extends Error {
  override readonly name = "WireError";
}

/** Appends fields to a growable buffer. */
export class WireWriter {
  #buffer: Uint8Array;
  #length = 0;

  constructor(capacityBytes = 64) {
    this.#buffer = new Uint8Array(capacityBytes);
  }

  /** Writes a safe integer as `field`. */
  number(field: number, value: number): this {
    return this.#raw(field << 3).#raw(value);
  }

  /** Writes a uint64, given as a bigint or decimal string, as `field`. */
  id(field: number, value: string | bigint): this {
    this.#raw(field << 3);
    let rest = BigInt(value);
    for (; rest >= 0x80n; rest >>= 7n) this.#byte(Number(rest & 0x7fn) | 0x80);
    return this.#byte(Number(rest));
  }

  /** Writes the header of a length-delimited field whose content the caller appends separately. */
  lengthOf(field: number, contentBytes: number): this {
    return this.#raw((field << 3) | 2).#raw(contentBytes);
  }

  /** Writes length-delimited bytes as `field`. */
  bytes(field: number, value: Uint8Array): this {
    this.lengthOf(field, value.length).#reserve(value.length);
    this.#buffer.set(value, this.#length);
    this.#length += value.length;
    return this;
  }

  /** Returns the bytes written so far. The view is valid until the next write. */
  finish(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  #raw(value: number): this {
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.#byte((rest % 0x80) | 0x80);
    return this.#byte(rest);
  }

  #byte(value: number): this {
    this.#reserve(1);
    this.#buffer[this.#length] = value;
    this.#length += 1;
    return this;
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes <= this.#buffer.length) return;
    const grown = new Uint8Array(Math.max(this.#buffer.length * 2, this.#length + bytes));
    grown.set(this.#buffer.subarray(0, this.#length));
    this.#buffer = grown;
  }
}

/** A decoded field: its number, and its value according to the wire type. */
export interface WireField {
  readonly field: number;
  /** Set for a length-delimited field. */
  readonly bytes: Uint8Array | undefined;
  /** Set for a varint. */
  readonly varint: bigint | number;
}

/** Reads all fields of a message in order. Supports only varints and length-delimited fields. */
export function* readFields(message: Uint8Array): Generator<WireField> {
  const cursor = { position: 0 };
  while (cursor.position < message.length) {
    const tag = readVarint(message, cursor);
    if (typeof tag !== "number") throw new WireError("a tag is too large");
    const field = Math.floor(tag / 8);
    if (tag % 8 === 0) {
      yield { field, bytes: undefined, varint: readVarint(message, cursor) };
    } else if (tag % 8 === 2) {
      const length = toSafeNumber(readVarint(message, cursor));
      const end = cursor.position + length;
      if (end > message.length) throw new WireError("a field is longer than its message");
      yield { field, bytes: message.subarray(cursor.position, end), varint: 0 };
      cursor.position = end;
    } else {
      throw new WireError(`field ${field} has an unexpected wire type`);
    }
  }
}

/**
 * Reads a message whose fields are numbered from 1, with one reader for each. An absent field is undefined, and an
 * unknown field is an error that names `what`.
 */
export function readMessage<const Values extends readonly unknown[]>(
  message: Uint8Array,
  what: string,
  readers: { readonly [Index in keyof Values]: (field: WireField) => Values[Index] },
): Partial<Values> {
  const values: unknown[] = [];
  for (const field of readFields(message)) {
    const read = readers[field.field - 1];
    if (read === undefined) throw new WireError(`unknown field ${field.field} in ${what}`);
    values[field.field - 1] = read(field);
  }
  return values as unknown as Partial<Values>;
}

/** Returns the field as a safe integer. */
export function toNumber(field: WireField): number {
  if (field.bytes !== undefined) throw new WireError(`field ${field.field} is not a number`);
  return toSafeNumber(field.varint);
}

/** Returns a uint64 field as a decimal string. */
export function toId(field: WireField): string {
  if (field.bytes !== undefined) throw new WireError(`field ${field.field} is not a number`);
  return String(field.varint);
}

/** Returns the field's bytes as a view into the message, without copying. */
export function toBytes(field: WireField): Uint8Array {
  if (field.bytes === undefined) throw new WireError(`field ${field.field} is not a byte string`);
  return field.bytes;
}

function toSafeNumber(value: bigint | number): number {
  if (typeof value === "number") return value;
  throw new WireError("a number exceeds the safe integer range");
}

/** Returns a number if the value is a safe integer, otherwise a bigint. */
function readVarint(message: Uint8Array, cursor: { position: number }): bigint | number {
  const start = cursor.position;
  let value = 0;
  let scale = 1;
  for (let count = 0; count < 10; count += 1) {
    const byte = message[cursor.position];
    if (byte === undefined)
      throw new WireError("the message is truncated in the middle of a number");
    cursor.position += 1;
    value += (byte & 0x7f) * scale;
    scale *= 0x80;
    if (byte < 0x80) {
      return Number.isSafeInteger(value) ? value : readBigVarint(message, start, cursor.position);
    }
  }
  throw new WireError("a number has too many bytes");
}

function readBigVarint(message: Uint8Array, start: number, end: number): bigint {
  let value = 0n;
  for (let position = end - 1; position >= start; position -= 1) {
    value = (value << 7n) | BigInt((message[position] as number) & 0x7f);
  }
  if (value >= 1n << 64n) throw new WireError("a number has more than 64 bits");
  return value;
}
