import { expect, test } from "vitest";
import { findOverlaps } from "./turns.ts";

test.each([
  ["aabbbc", []],
  ["aaba", ["a wrote again after b"]],
  ["abca", ["a wrote again after c"]],
  ["ababab", ["a wrote again after b", "b wrote again after a"]],
])("the lines %s", (lines, expected) => {
  expect(findOverlaps([...lines])).toEqual(expected);
});
