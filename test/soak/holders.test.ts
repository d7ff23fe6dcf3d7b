import { expect, test } from "vitest";
import { findHolderErrors, type HolderChange } from "./holders.ts";

function at(second: number, hosts: string, hasCause = true): HolderChange {
  return { hosts: [...hosts], afterMs: second * 1000, atMs: second * 1000, hasCause };
}

test.each([
  ["a takeover", [at(0, ""), at(2, "b")], 0],
  ["a second holder that yields", [at(0, "ab"), at(8, "b")], 0],
  ["a second holder that yields late", [at(0, "ab"), at(9, "b")], 1],
  ["a second holder that stays", [at(0, "ab")], 1],
  ["second holders that take turns", [at(0, "ab"), at(5, "ac"), at(10, "a")], 1],
  ["a move without a cause", [at(0, "b", false)], 1],
])("%s", (_, changes, errors) => {
  expect(findHolderErrors(changes, 60_000)).toHaveLength(errors);
});
