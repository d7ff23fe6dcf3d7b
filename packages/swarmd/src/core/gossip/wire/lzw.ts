// The LZW variant that compresses Docker's gossip: codes of 9 to 12 bits, least significant bit first.
import { joinBytes } from "./message-pack.ts";

const literalsCount = 256;
const clearCode = 256;
const endCode = 257;
const widthMin = 9;
const widthMax = 12;
const none = -1;

/** Decompresses. Returns undefined if the input is corrupt or the output exceeds `bytesMax`. */
export function decodeLzw(packed: Uint8Array, bytesMax: number): Uint8Array | undefined {
  /** For each code, its last byte and the code of its prefix. */
  const suffixes = new Uint8Array(2 ** widthMax);
  const prefixes = new Uint16Array(2 ** widthMax);
  const chunks: Uint8Array[] = [];
  let length = 0;
  let width = widthMin;
  /** The next code to be defined. */
  let next = endCode;
  let last = none;
  let bits = 0;
  let bitCount = 0;
  for (const byte of packed) {
    bits |= byte << bitCount;
    bitCount += 8;
    if (bitCount < width) continue;
    const code = bits & (2 ** width - 1);
    bits >>>= width;
    bitCount -= width;
    if (code === endCode) return joinBytes(chunks);
    if (code === clearCode) {
      width = widthMin;
      next = endCode;
      last = none;
      continue;
    }
    if (code > next) return undefined;
    // A code used in its own definition stands for the previous sequence plus that sequence's first byte.
    const isNew = code === next && last !== none;
    const word = spell(isNew ? last : code, suffixes, prefixes);
    const [first = 0] = word;
    chunks.push(isNew ? Uint8Array.of(...word, first) : word);
    length += chunks.at(-1)?.length ?? 0;
    if (length > bytesMax) return undefined;
    if (last !== none) {
      suffixes[next] = first;
      prefixes[next] = last;
    }
    last = code;
    if (next + 1 < 2 ** width) next += 1;
    else if (width < widthMax) {
      next += 1;
      width += 1;
    } else {
      // The table is full. No more codes are defined until the next clear code.
      last = none;
    }
  }
  return undefined;
}

function spell(code: number, suffixes: Uint8Array, prefixes: Uint16Array): Uint8Array {
  const bytes: number[] = [];
  let rest = code;
  while (rest >= literalsCount) {
    bytes.push(suffixes[rest] ?? 0);
    rest = prefixes[rest] ?? 0;
  }
  bytes.push(rest);
  return Uint8Array.from(bytes.reverse());
}
