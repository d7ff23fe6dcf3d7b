import { expect, test } from "vitest";
import { createPrng } from "../lib/prng.ts";
import { runRandomGossip } from "./testing/random-gossip.ts";

test.each([1, 2, 3, 4, 5, 6])("all members converge under random faults (seed %i)", (seed) => {
  const prng = createPrng(seed);
  expect(runRandomGossip({ prng, members: 12, steps: 100 })).toEqual([]);
});
