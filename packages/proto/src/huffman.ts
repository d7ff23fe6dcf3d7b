// The HPACK Huffman code (RFC 7541, appendix B).
import { HpackError } from "./errors.ts";

/** The code length in bits for symbols 0 to 255 and EOS. */
const codeLengths: readonly number[] = [
  13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28,
  28, 28, 28, 28, 28, 28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5,
  6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7,
  7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6,
  7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23,
  23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20, 22,
  22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22,
  23, 22, 22, 23, 26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27,
  27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25,
  24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26, 30,
];

const endOfString = 256;

/** Built on first use, because many programs never see a Huffman-coded string. */
let symbols: ReadonlyMap<number, number> | undefined;

/** Lists the code of each symbol. The code is canonical, so it can be derived from the lengths. */
function listCodes(): readonly (readonly [number, number])[] {
  const order = codeLengths.map((length, symbol) => ({ length, symbol }));
  order.sort((left, right) => left.length - right.length || left.symbol - right.symbol);
  let code = 0;
  let lengthBefore = order[0]?.length ?? 0;
  return order.map(({ length, symbol }, position) => {
    if (position > 0) code = (code + 1) * 2 ** (length - lengthBefore);
    lengthBefore = length;
    return [codeKey(length, code), symbol];
  });
}

/** Packs a code into one number. A leading 1 bit distinguishes codes that differ only in leading zeros. */
function codeKey(length: number, code: number): number {
  return 2 ** length + code;
}

/** Decodes a Huffman-coded string. Throws HpackError. */
export function decodeHuffman(bytes: Uint8Array): Uint8Array {
  symbols ??= new Map(listCodes());
  const decoded: number[] = [];
  let key = 1;
  for (const byte of bytes) {
    for (let bit = 7; bit >= 0; bit -= 1) {
      key = key * 2 + ((byte >> bit) & 1);
      const symbol = symbols.get(key);
      if (symbol === undefined) {
        if (key >= 2 ** 31) throw new HpackError("invalid Huffman code");
        continue;
      }
      if (symbol === endOfString) throw new HpackError("Huffman string contains EOS");
      decoded.push(symbol);
      key = 1;
    }
  }
  // Any remaining bits must be padding: at most seven 1 bits.
  if (key >= 2 ** 8 || !/^1+$/.test(key.toString(2))) throw new HpackError("bad Huffman padding");
  return Uint8Array.from(decoded);
}
