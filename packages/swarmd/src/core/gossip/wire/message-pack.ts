// The subset of MessagePack that Docker's gossip uses. It does not distinguish strings from byte arrays.
import { fromBytes, toBytes } from "../../lib/byte-text.ts";

export type Packed = number | boolean | null | Uint8Array | readonly Packed[] | PackedMap;
export type PackedMap = { readonly [key: string]: Packed };

/** Maximum nesting depth. Gossip needs only arrays of numbers inside maps. */
const depthMax = 4;
/** Maximum number of items in an array or map. Gossip uses only a handful. */
const itemsMax = 1000;

/** Reads values sequentially. Throws a RangeError on truncated or malformed input. */
export class PackedReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  position = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  readValue(): Packed {
    return this.#read(0);
  }

  readRecord(): PackedRecord {
    const value = this.readValue();
    const isMap = typeof value === "object" && value !== null && !Array.isArray(value);
    if (!isMap || value instanceof Uint8Array) throw new RangeError("expected a MessagePack map");
    return new PackedRecord(value as PackedMap);
  }

  /** Reads raw bytes that have no type prefix. */
  readRaw(size: number): Uint8Array {
    const start = this.#advance(size);
    return this.#bytes.subarray(start, this.position);
  }

  #read(depth: number): Packed {
    if (depth > depthMax) throw new RangeError("values are nested too deeply");
    const type = this.#number(1);
    if (type <= 0x7f) return type;
    if (type <= 0x8f) return this.#map(type & 0x0f, depth);
    if (type <= 0x9f) return this.#list(type & 0x0f, depth);
    if (type <= 0xbf) return this.readRaw(type & 0x1f);
    if (type >= 0xe0) return type - 0x100;
    return this.#readLong(type, depth);
  }

  /** Reads a value whose first byte encodes only its type and the width of its length or number. */
  #readLong(type: number, depth: number): Packed {
    switch (type) {
      case 0xc0:
        return null;
      case 0xc2:
      case 0xc3:
        return type === 0xc3;
      case 0xc4:
      case 0xc5:
      case 0xc6:
        return this.readRaw(this.#number(2 ** (type - 0xc4)));
      case 0xca:
        return this.#view.getFloat32(this.#advance(4));
      case 0xcb:
        return this.#view.getFloat64(this.#advance(8));
      case 0xcc:
      case 0xcd:
      case 0xce:
        return this.#number(2 ** (type - 0xcc));
      case 0xcf:
        return Number(this.#view.getBigUint64(this.#advance(8)));
      // Since Docker 29.4.1, engines encode most numbers above 127 as signed integers.
      case 0xd0:
        return this.#view.getInt8(this.#advance(1));
      case 0xd1:
        return this.#view.getInt16(this.#advance(2));
      case 0xd2:
        return this.#view.getInt32(this.#advance(4));
      case 0xd3:
        return Number(this.#view.getBigInt64(this.#advance(8)));
      case 0xd9:
      case 0xda:
      case 0xdb:
        return this.readRaw(this.#number(2 ** (type - 0xd9)));
      case 0xdc:
      case 0xdd:
        return this.#list(this.#number(2 * (type - 0xdb)), depth);
      case 0xde:
      case 0xdf:
        return this.#map(this.#number(2 * (type - 0xdd)), depth);
      default:
        throw new RangeError(`unknown MessagePack type 0x${type.toString(16)}`);
    }
  }

  #number(size: number): number {
    const start = this.#advance(size);
    if (size === 1) return this.#view.getUint8(start);
    return size === 2 ? this.#view.getUint16(start) : this.#view.getUint32(start);
  }

  /** Consumes `size` bytes and returns their offset. */
  #advance(size: number): number {
    const start = this.position;
    if (size > this.#bytes.length - start) throw new RangeError("the value is truncated");
    this.position = start + size;
    return start;
  }

  #list(length: number, depth: number): readonly Packed[] {
    checkCount(length);
    const items: Packed[] = [];
    for (let count = 0; count < length; count += 1) items.push(this.#read(depth + 1));
    return items;
  }

  #map(length: number, depth: number): PackedMap {
    checkCount(length);
    const entries: [string, Packed][] = [];
    for (let count = 0; count < length; count += 1) {
      const key = this.#read(depth + 1);
      const name = key instanceof Uint8Array ? fromBytes(key) : "";
      entries.push([name, this.#read(depth + 1)]);
    }
    return Object.fromEntries(entries);
  }
}

function checkCount(count: number): void {
  if (count > itemsMax) throw new RangeError(`too many items in an array or map: ${count}`);
}

/**
 * Typed access to the fields of a map. A missing field has its zero value, as in Go. A field of the wrong type throws a
 * RangeError.
 */
export class PackedRecord {
  readonly #fields: PackedMap;

  constructor(fields: PackedMap) {
    this.#fields = fields;
  }

  text(name: string): string {
    return fromBytes(this.bytes(name));
  }

  bytes(name: string): Uint8Array {
    const value = this.#find(name) ?? new Uint8Array();
    if (value instanceof Uint8Array) return value;
    // Go also accepts an array of small integers as a byte slice.
    const isList = Array.isArray(value) && value.every((item) => typeof item === "number");
    if (isList) return Uint8Array.from(value as readonly number[]);
    throw new RangeError(`${name} is not a string`);
  }

  /** Reads a non-negative integer. */
  count(name: string): number {
    const value = this.#find(name) ?? 0;
    if (typeof value === "number" && Number.isSafeInteger(value) && value >= 0) return value;
    throw new RangeError(`${name} is not a non-negative integer`);
  }

  truth(name: string): boolean {
    return this.#find(name) === true;
  }

  #find(name: string): Packed | undefined {
    return Object.hasOwn(this.#fields, name) ? this.#fields[name] : undefined;
  }
}

/** Encodes a map. Numbers must be below 2^32. */
export function packRecord(
  record: Readonly<Record<string, number | boolean | string | Uint8Array>>,
): Uint8Array {
  const entries = Object.entries(record);
  const parts = entries.flatMap(([key, value]) => [...packBytes(toBytes(key)), ...pack(value)]);
  return joinBytes([Uint8Array.of(0x80 | entries.length), ...parts]);
}

function pack(value: number | boolean | string | Uint8Array): readonly Uint8Array[] {
  if (typeof value === "boolean") return [Uint8Array.of(value ? 0xc3 : 0xc2)];
  if (typeof value === "string") return packBytes(toBytes(value));
  if (typeof value !== "number") return packBytes(value);
  return [value < 0x80 ? Uint8Array.of(value) : withNumber(0xce, value)];
}

function packBytes(bytes: Uint8Array): readonly Uint8Array[] {
  const { length } = bytes;
  return [length < 0x20 ? Uint8Array.of(0xa0 | length) : withNumber(0xdb, length), bytes];
}

function withNumber(type: number, value: number): Uint8Array {
  const packed = new Uint8Array(5);
  packed[0] = type;
  new DataView(packed.buffer).setUint32(1, value);
  return packed;
}

export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let position = 0;
  for (const part of parts) {
    whole.set(part, position);
    position += part.length;
  }
  return whole;
}
