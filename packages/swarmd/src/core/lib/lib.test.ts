import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { isEqual } from "./equal.ts";
import { createIdSource, formatId, idEntropyBytes } from "./ids.ts";
import { createPrng } from "./prng.ts";
import { earliest, fromTimestamp, toTimestamp } from "./time.ts";

describe("ids", () => {
  test("an id has 25 characters of base 36, whatever the entropy", () => {
    for (const fill of [0, 1, 0x7f, 0xff]) {
      const entropy = new Uint8Array(idEntropyBytes).fill(fill);
      expect(formatId(entropy)).toMatch(/^[0-9a-z]{25}$/);
    }
  });

  test("an ID is the middle digits of the base-36 number, as in SwarmKit", async () => {
    const bytes = fc.uint8Array({ minLength: idEntropyBytes, maxLength: idEntropyBytes });
    const property = fc.property(bytes, (entropy) => {
      const number = BigInt(`0x${Buffer.from(entropy).toString("hex")}`) | (1n << 135n);
      expect(formatId(entropy)).toBe(number.toString(36).slice(1, 26));
    });
    await fc.assert(property, { seed: 1 });
  });

  test("different entropy gives a different ID", () => {
    const ids = createIdSource(createPrng(1));
    expect(new Set(Array.from({ length: 1000 }, ids)).size).toBe(1000);
  });
});

describe("the seeded generator", () => {
  test("the same seed repeats its sequence, and a different seed does not", () => {
    const draw = (seed: number) => Array.from({ length: 20 }, createPrng(seed));
    expect(draw(7)).toEqual(draw(7));
    expect(draw(7)).not.toEqual(draw(8));
  });

  test("numbers are uniform in [0, 1)", () => {
    const prng = createPrng(3);
    const counts = new Array<number>(10).fill(0);
    for (let draw = 0; draw < 10_000; draw += 1) {
      const place = Math.floor(prng() * 10);
      counts[place] = (counts[place] ?? Number.NaN) + 1;
    }
    expect(Math.min(...counts)).toBeGreaterThan(850);
    expect(Math.max(...counts)).toBeLessThan(1150);
  });
});

describe("the earliest of several timestamps", () => {
  test("is the lowest of those that are set", () => {
    expect(earliest([undefined, 7, 3, undefined, 5])).toBe(3);
    expect(earliest(new Set([2, 0, 1]))).toBe(0);
  });

  test("is undefined when none is set", () => {
    expect(earliest([])).toBeUndefined();
    expect(earliest([undefined, undefined])).toBeUndefined();
  });
});

describe("protobuf timestamps", () => {
  test("a whole millisecond round-trips", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: -(2 ** 41), max: 2 ** 41 }), (ms) => {
        return Math.round(fromTimestamp(toTimestamp(ms))) === ms;
      }),
    );
  });

  test("nanoseconds stay below a whole second", () => {
    expect(toTimestamp(1999.9999999)).toEqual({ seconds: 1, nanos: 999_999_999 });
  });

  test("before 1970 seconds are negative, and nanoseconds are not", () => {
    expect(toTimestamp(-1500)).toEqual({ seconds: -2, nanos: 500_000_000 });
  });
});

describe("equality", () => {
  test("a field that is absent equals one that is undefined", () => {
    expect(isEqual({ a: 1, b: undefined }, { a: 1 })).toBe(true);
    expect(isEqual({ a: 1 }, { a: 1, b: null })).toBe(false);
  });

  test("every value equals its copy, and differs from a modified copy", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.jsonValue(), (left, right) => {
        const isSame = JSON.stringify(left) === JSON.stringify(right);
        return isEqual(left, structuredClone(left)) && (!isSame || isEqual(left, right));
      }),
    );
    expect(isEqual([1, [2, 3]], [1, [2, 4]])).toBe(false);
    expect(isEqual(Uint8Array.of(1, 2), Uint8Array.of(1, 3))).toBe(false);
    expect(isEqual([], {})).toBe(false);
  });
});
