import * as fc from "fast-check";
import { expect, test } from "vitest";
import { PackedReader } from "./message-pack.ts";

function read(value: string): unknown {
  return new PackedReader(Buffer.from(value, "hex")).readValue();
}

test.each([
  ["7f", 127],
  ["ff", -1],
  ["cc80", 128],
  ["cd0100", 256],
  ["ce80000000", 2 ** 31],
  ["cf0000000100000000", 2 ** 32],
  ["d080", -128],
  ["d10080", 128],
  ["d1ffff", -1],
  ["d200010000", 65_536],
  ["d30000000100000000", 2 ** 32],
  ["d3ffffffffffffffff", -1],
  ["cb3ff8000000000000", 1.5],
  ["dd0000000201c3", [1, true]],
  ["dc000201c0", [1, null]],
  ["df00000001a16201", { b: 1 }],
  ["de0001a16201", { b: 1 }],
  ["d90162", Buffer.from("b")],
  ["da000162", Buffer.from("b")],
  ["c60000000162", Buffer.from("b")],
])("%s is %j", (bytes, value) => {
  expect(read(bytes)).toEqual(value);
});

test("an array with an impossible length is rejected immediately", () => {
  expect(() => read("ddffffffff")).toThrow(RangeError);
  expect(() => read("dfffffffff")).toThrow(RangeError);
});

test("arbitrary bytes decode within bounds or throw a RangeError", async () => {
  // Half of them begin as a record does: others end at their first byte.
  const start = fc.constantFrom([], [0x82, 0xa1, 0x61], [0xdf, 0, 0, 0, 3]);
  const bytes = fc.tuple(start, fc.uint8Array({ maxLength: 200 }));
  await fc.assert(
    fc.property(bytes, ([first, rest]) => {
      const content = Buffer.from([...first, ...rest]);
      const reader = new PackedReader(content);
      try {
        reader.readRecord();
      } catch (error) {
        expect(error).toBeInstanceOf(RangeError);
      }
      expect(reader.position).toBeLessThanOrEqual(content.length);
    }),
    { numRuns: 2000 },
  );
});
