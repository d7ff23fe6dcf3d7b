import { expect, test } from "vitest";
import { parseDuration } from "./duration.ts";

test("a long duration with a mistake at its end is rejected without exponential backtracking", () => {
  expect(parseDuration(`${"100s".repeat(24)}x`).ok).toBe(false);
  expect(parseDuration("100s".repeat(24))).toMatchObject({ value: { seconds: 2400 } });
});
