import { expect, test } from "vitest";
import { formatShellLine } from "./shell-line.ts";

test.each([
  ["zone=a", "zone=a"],
  ["", "''"],
  ["$(id)", "'$(id)'"],
  ["it's", "'it'\\''s'"],
])("%j is quoted as %s", (word, quoted) => {
  expect(formatShellLine([word])).toBe(quoted);
});
