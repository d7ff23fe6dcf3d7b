import { expect, test } from "vitest";
import { isExcused } from "./requests.ts";

test.each([
  ["order", 12, 13, true],
  ["order", 8, 11, true],
  ["order", 19, 24, true],
  ["order", 8, 9, false],
  ["order", 21, 22, false],
  ["health", 12, 13, false],
] as const)(
  "a database outage from 10 to 20 excuses %s from %i to %i: %s",
  (kind, startMs, endMs, expected) => {
    const outage = { kinds: ["order", "status"], startMs: 10, endMs: 20 } as const;
    expect(isExcused({ kind, url: "", startMs, endMs }, [outage])).toBe(expected);
  },
);
