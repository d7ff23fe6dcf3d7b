import { expect, test } from "vitest";
import { findExcuse } from "./requests.ts";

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
    const outage = { reason: "", kinds: ["order", "status"], startMs: 10, endMs: 20 } as const;
    expect(
      findExcuse({ kind, url: "http://192.0.2.1/", startMs, endMs }, [outage]) === outage,
    ).toBe(expected);
  },
);
