// Parses HPACK header blocks (RFC 7541) into fields. Resolving indexes requires per-connection state, which is left to
// the caller.
import { HpackError } from "./errors.ts";
import { decodeHuffman } from "./huffman.ts";

/** A string literal as encoded in a header block. */
interface HpackString {
  readonly bytes: Uint8Array;
  readonly isHuffman: boolean;
  /** The offset of the first byte after the string. */
  readonly end: number;
}

export type HpackField =
  | {
      /** A header that refers to a table entry by index. */
      readonly kind: "indexed";
      readonly index: number;
      readonly end: number;
    }
  | {
      /** A header with a literal value. The name is an index, or a literal if the index is 0. */
      readonly kind: "literal";
      readonly index: number;
      readonly name: HpackString | undefined;
      readonly valueBegin: number;
      readonly value: HpackString;
      /** Whether the header is added to the dynamic table. */
      readonly isRemembered: boolean;
      readonly end: number;
    }
  | {
      /** A dynamic table size update. */
      readonly kind: "table-size";
      readonly bytesMax: number;
      readonly end: number;
    };

/** Reads the field at offset `begin`. Throws HpackError. */
export function readHpackField(block: Uint8Array, begin: number): HpackField {
  const first = byteAt(block, begin);
  if ((first & 0x80) !== 0) {
    const { value: index, end } = readInteger(block, begin, 7);
    return { kind: "indexed", index, end };
  }
  const isRemembered = (first & 0x40) !== 0;
  if (!isRemembered && (first & 0x20) !== 0) {
    const { value: bytesMax, end } = readInteger(block, begin, 5);
    return { kind: "table-size", bytesMax, end };
  }
  const { value: index, end: nameBegin } = readInteger(block, begin, isRemembered ? 6 : 4);
  const name = index === 0 ? readString(block, nameBegin) : undefined;
  const valueBegin = name?.end ?? nameBegin;
  const value = readString(block, valueBegin);
  return { kind: "literal", index, name, valueBegin, value, isRemembered, end: value.end };
}

/** Decodes a string literal. Throws HpackError. */
export function decodeHpackString({ bytes, isHuffman }: HpackString): Uint8Array {
  return isHuffman ? decodeHuffman(bytes) : bytes;
}

/** Encodes a string literal without Huffman coding. */
export function encodeHpackString(text: Uint8Array): Uint8Array {
  return Buffer.concat([encodeInteger(text.length, 7), text]);
}

function readInteger(
  block: Uint8Array,
  offset: number,
  prefixBits: number,
): { readonly value: number; readonly end: number } {
  const mask = 2 ** prefixBits - 1;
  let value = byteAt(block, offset) & mask;
  let end = offset + 1;
  if (value < mask) return { value, end };
  for (let shift = 0; ; shift += 7) {
    if (shift > 28) throw new HpackError("an integer is too large");
    const byte = byteAt(block, end);
    end += 1;
    value += (byte & 0x7f) * 2 ** shift;
    if ((byte & 0x80) === 0) return { value, end };
  }
}

function encodeInteger(value: number, prefixBits: number): Uint8Array {
  const mask = 2 ** prefixBits - 1;
  if (value < mask) return Uint8Array.of(value);
  const bytes = [mask];
  let rest = value - mask;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 0x80);
  bytes.push(rest);
  return Uint8Array.from(bytes);
}

function readString(block: Uint8Array, offset: number): HpackString {
  const isHuffman = (byteAt(block, offset) & 0x80) !== 0;
  const length = readInteger(block, offset, 7);
  const end = length.end + length.value;
  if (end > block.length) throw new HpackError("string extends past the header block");
  return { bytes: block.subarray(length.end, end), isHuffman, end };
}

function byteAt(block: Uint8Array, offset: number): number {
  const byte = block[offset];
  if (byte === undefined) throw new HpackError("header block is truncated");
  return byte;
}
