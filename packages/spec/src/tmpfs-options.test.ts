import { expect, test } from "vitest";
import { formatTmpfsOptions, parseTmpfsOptions } from "./tmpfs-options.ts";

const cases: readonly (readonly [string, readonly string[]])[] = [
  ["", []],
  ["null", []],
  ["[]", []],
  ["exec", ["exec"]],
  ["exec,nr_inodes=10k", ["exec", "nr_inodes=10k"]],
  ['[["exec"],["nr_inodes","10k"]]', ["exec", "nr_inodes=10k"]],
  ["[not JSON", ["[not JSON"]],
];

test.each(cases)("%j is read", (text, words) => {
  expect(parseTmpfsOptions(text)).toEqual(words);
});

test("options are formatted as Docker nodes expect, and round-trip", () => {
  const words = ["exec", "nr_inodes=10k", "mpol=bind:0,2"];
  expect(formatTmpfsOptions(words)).toBe('[["exec"],["nr_inodes","10k"],["mpol","bind:0,2"]]');
  expect(parseTmpfsOptions(formatTmpfsOptions(words))).toEqual(words);
  expect(formatTmpfsOptions([])).toBe("");
});
