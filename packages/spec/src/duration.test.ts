import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fromDuration, toDuration } from "./duration.ts";

test("every integer of milliseconds round-trips through the wire format", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: -(2 ** 41), max: 2 ** 41 }), (spanMs) => {
      return Math.round(fromDuration(toDuration(spanMs))) === spanMs;
    }),
  );
});

test("nanoseconds stay below a whole second", () => {
  expect(toDuration(1999.9999999)).toEqual({ seconds: 1, nanos: 999_999_999 });
});

test("a negative duration has negative nanoseconds", () => {
  expect(toDuration(-1500)).toEqual({ seconds: -1, nanos: -500_000_000 });
});
