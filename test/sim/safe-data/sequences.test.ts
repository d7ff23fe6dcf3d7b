import { expect, test } from "vitest";
import { generateSequence, runOrShrink } from "./sequences.ts";

/** As `FIRST+COUNT`. */
const { SWARMKIT_TEST_SEEDS: range = "20+8" } = process.env;
const [from = 0, count = 0] = range.split("+").map(Number);

test(`${count} random sequences from seed ${from} take no data from a replica without consent`, async () => {
  const sums = { started: 0, accepted: 0, saved: 0, restored: 0, reverted: 0 };
  for (let seed = from; seed < from + count; seed += 1) {
    const { counts } = await runOrShrink(generateSequence(seed));
    for (const name of Object.keys(sums)) sums[name] += counts[name];
  }
  // A swarm that refuses everything, or starts nothing, loses nothing either.
  expect(sums.started).toBeGreaterThan(3 * count);
  for (const sum of Object.values(sums)) expect(sum).toBeGreaterThanOrEqual(Math.floor(count / 8));
});
