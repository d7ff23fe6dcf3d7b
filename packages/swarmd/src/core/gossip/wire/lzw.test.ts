import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeLzw } from "./lzw.ts";

/** Packs as engines do: each code is the longest word that is known, and all are forgotten when 12 bits are full. */
function encodeLzw(bytes: Uint8Array): Buffer {
  const packed: number[] = [];
  let bits = 0;
  let bitCount = 0;
  let width = 9;
  let latest = 257;
  let codes = new Map<string, number>();
  const write = (code: number): void => {
    bits |= code << bitCount;
    for (bitCount += width; bitCount >= 8; bitCount -= 8) {
      packed.push(bits & 0xff);
      bits >>>= 8;
    }
  };
  const writeWord = (code: number): boolean => {
    write(code);
    latest += 1;
    if (latest === 2 ** width) width += 1;
    if (latest < 4095) return true;
    write(256);
    [width, latest, codes] = [9, 257, new Map()];
    return false;
  };
  write(256);
  let word: number | undefined;
  for (const byte of bytes) {
    const key = `${word} ${byte}`;
    const longer = word === undefined ? byte : codes.get(key);
    if (longer === undefined && word !== undefined && writeWord(word)) codes.set(key, latest);
    word = longer ?? byte;
  }
  if (word !== undefined) writeWord(word);
  write(257);
  return Buffer.from([...packed, bits]);
}

test("compression round-trips", async () => {
  const texts = fc.array(fc.constantFrom(...Buffer.from("Node")), { maxLength: 3000 });
  await fc.assert(
    fc.property(texts, (bytes) => {
      expect(decodeLzw(encodeLzw(Uint8Array.from(bytes)), 3000)).toEqual(Uint8Array.from(bytes));
    }),
    { numRuns: 50 },
  );
  // More words than there are codes.
  const long = Buffer.from(
    Array.from({ length: 60_000 }, (_, at) => ((at * at) >> (at % 7)) & 0xff),
  );
  expect(decodeLzw(encodeLzw(long), long.length)).toEqual(Uint8Array.from(long));
});

test("oversized, truncated or malformed input is rejected", () => {
  const packed = encodeLzw(Buffer.alloc(1000));
  expect(decodeLzw(packed, 999)).toBeUndefined();
  expect(decodeLzw(packed.subarray(0, -3), 1000)).toBeUndefined();
  expect(decodeLzw(Buffer.alloc(10, 0xff), 1000)).toBeUndefined();
});
