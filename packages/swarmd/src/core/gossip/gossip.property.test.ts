import { expect, test } from "vitest";
import { listSeeds } from "../../testing/seeds.ts";
import { createPrng } from "../lib/prng.ts";
import { runRandomGossip } from "./testing/random-gossip.ts";

test.each(listSeeds("1+1"))("all members converge under random faults (seed %i)", (seed) => {
  const prng = createPrng(seed);
  expect(runRandomGossip({ prng, members: 12, steps: 100 })).toEqual([]);
});
