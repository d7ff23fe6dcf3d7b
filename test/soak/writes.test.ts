import { expect, test } from "vitest";
import { findMissing, judgeRestore, parseStored } from "./writes.ts";

test.each([
  ["a row", "6:5\n7:11\n", false],
  ["a file", "/files/7:10\n", false],
  ["nothing", "6:11\n", true],
  ["a row that reuses the ID", "7:13\n", true],
  ["a truncated file", "/files/7:1\n", true],
])("a write is checked against %s", (_, text, isMissing) => {
  const writes = [{ id: 7, startMs: 10, endMs: 12 }];
  expect(findMissing(writes, parseStored(text))).toEqual(isMissing ? writes : []);
});

test.each([
  [5, "must"],
  [9, "may"],
  [19, "may"],
  [25, "must not"],
  [29, "may"],
  [39, "may"],
  [41, "must"],
])(
  "after a backup from 10 to 20 and a restore from 30 to 40, a write at %i %s exist",
  (startMs, rule) => {
    const times = { backupStartMs: 10, backupEndMs: 20, restoreStartMs: 30, restoreEndMs: 40 };
    const writes = [{ id: 1, startMs, endMs: startMs + 2 }];
    expect(judgeRestore(writes, new Map(), times)).toEqual({
      undone: rule === "must" ? [] : writes,
      surviving: [],
    });
    expect(judgeRestore(writes, new Map([[1, startMs]]), times)).toEqual({
      undone: [],
      surviving: rule === "must not" ? writes : [],
    });
  },
);
