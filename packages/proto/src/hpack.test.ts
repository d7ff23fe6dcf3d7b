import { expect, test } from "vitest";
import { HpackError } from "./errors.ts";
import { decodeHpackString, encodeHpackString, readHpackField } from "./hpack.ts";
import { decodeHuffman } from "./huffman.ts";

test("the RFC's Huffman coding example is decoded", () => {
  // "www.example.com", from RFC 7541 C.4.1.
  const coded = Buffer.from("f1e3c2e5f23a6ba0ab90f4ff", "hex");
  expect(Buffer.from(decodeHuffman(coded)).toString()).toBe("www.example.com");
});

test.each([
  ["padding other than ones", [0b00000_000]],
  ["padding of a whole byte", [0b00000_111, 0xff]],
  ["the end of string", [0xff, 0xff, 0xff, 0xfc]],
])("%s is refused", (_, bytes) => {
  expect(() => decodeHuffman(Uint8Array.from(bytes))).toThrow(HpackError);
});

test("short and long strings round-trip", () => {
  for (const length of [0, 1, 126, 127, 128, 300, 70_000]) {
    const text = Buffer.alloc(length, "x");
    const block = Buffer.concat([Uint8Array.of(0x01), encodeHpackString(text)]);
    const field = readHpackField(block, 0);
    if (field.kind !== "literal") throw new Error(`it is ${field.kind}`);
    expect(Buffer.from(decodeHpackString(field.value)).equals(text)).toBe(true);
    expect(field).toMatchObject({ index: 1, name: undefined, isRemembered: false });
    expect(field.end).toBe(block.length);
  }
});

test("the field representation is identified by its prefix bits", () => {
  const block = Uint8Array.of(0x82, 0x3f, 0xe1, 0x1f, 0x40, 1, 0x6b, 1, 0x76);
  expect(readHpackField(block, 0)).toEqual({ kind: "indexed", index: 2, end: 1 });
  expect(readHpackField(block, 1)).toEqual({ kind: "table-size", bytesMax: 4096, end: 4 });
  expect(readHpackField(block, 4)).toMatchObject({ kind: "literal", isRemembered: true, end: 9 });
});

test.each([
  ["ends within a string", [0x41, 0x05, 0x61]],
  ["ends within a number", [0xff, 0x80]],
  ["has a number without end", [0xff, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x01]],
])("a block that %s is refused", (_, bytes) => {
  expect(() => readHpackField(Uint8Array.from(bytes), 0)).toThrow(HpackError);
});
