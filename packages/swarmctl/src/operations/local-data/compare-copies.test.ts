import { expect, test } from "vitest";
import { compareCounts } from "./compare-copies.ts";

test.each([
  [{ files: 1, bytes: 8, modifiedAt: 5 }, "copy has fewer files (1) than original (2)"],
  [{ files: 2, bytes: 7, modifiedAt: 5 }, "copy has fewer bytes (7) than original (8)"],
  [{ files: 2, bytes: 8, modifiedAt: 4 }, "original has changed since the newest file in copy"],
  [{ files: 2, bytes: 8, modifiedAt: 5 }, ""],
  [{ files: 3, bytes: 9, modifiedAt: 6 }, ""],
  [{ files: 2, bytes: 8 }, ""],
])("a copy with %j lacks %j", (copy, shortage) => {
  const whole = { name: "original", files: 2, bytes: 8, modifiedAt: 5 };
  expect(compareCounts(whole, { name: "copy", ...copy }).shortage).toBe(shortage);
});
