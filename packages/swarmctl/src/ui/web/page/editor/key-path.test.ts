import { expect, test } from "vitest";
import { findIndent, findKeyPath } from "./key-path.ts";

test.each([
  ["services:\n  a:\n    image: a:1\n", []],
  ["services:\n  a:\n    image: a\n  'b':\n# c: d\n\n    ", ["services", "b"]],
  ["a:\n  ports:\n  - target: 80\n    ", ["a", "ports"]],
  ["a:\n  labels:\n    - x=y:z\n    - ", ["a", "labels"]],
])("%j is inside %j", (before, path) => {
  expect(findKeyPath(before)).toEqual(path);
});

test.each([
  ["  labels: ", 4],
  ["  content: |", 4],
  ["  image: a:1", 2],
  ["  - 80:80", 2],
  ["  - target: 80", 4],
  ["    ", 4],
])("the line after %j is indented by %i", (line, indent) => {
  expect(findIndent(line)).toBe(indent);
});
