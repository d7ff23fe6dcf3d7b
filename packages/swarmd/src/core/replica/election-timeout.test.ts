import { expect, test } from "vitest";
import { electionTimeoutFactor } from "./election-timeout.ts";

test.each([
  [0, 0, 1],
  [300, 6000, 1],
  [3000, 0, 2],
  [0, 90_000, 3],
  [2250, 45_000, 3],
  [100_000, 0, 4],
])(
  "with %i nodes and %i tasks, the election timeout is multiplied by %i",
  (nodes, tasks, factor) => {
    expect(electionTimeoutFactor({ nodes, tasks })).toBe(factor);
  },
);
