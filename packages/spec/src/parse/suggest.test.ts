import { expect, test } from "vitest";
import { editDistance, suggest } from "./suggest.ts";

test.each([
  ["", "", 0],
  ["web", "web", 0],
  ["web", "we", 1],
  ["web", "wbe", 1],
  ["web", "api", 3],
  ["defalt", "default", 1],
  ["", "abc", 3],
])("the edit distance between %s and %s is %i", (left, right, distance) => {
  expect(editDistance(left, right)).toBe(distance);
  expect(editDistance(right, left)).toBe(distance);
});

test("the closest candidate is suggested, unless it is too different", () => {
  expect(suggest("wbe", ["api", "web", "webs"])).toBe("web");
  expect(suggest("database", ["api", "web"])).toBeUndefined();
  expect(suggest("x", [""])).toBeUndefined();
});
