import { expect, test } from "vitest";
import { generateSequence, runOrShrink, runSequence } from "./sequences.ts";
import { hostNames } from "./stack-steps.ts";

/** As `FIRST+COUNT`. */
const { SWARMKIT_TEST_SEEDS: range = "1+12" } = process.env;
const [from = 0, count = 0] = range.split("+").map(Number);

test(`${count} random sequences from seed ${from} see the last write and keep the only copy`, async () => {
  let accessCount = 0;
  for (let seed = from; seed < from + count; seed += 1) {
    const sequence = generateSequence(seed);
    const steps = seed % 4 === 0 ? ["older-leader", ...sequence.steps] : sequence.steps;
    const world = await runOrShrink({ ...sequence, steps });
    accessCount += world.oracle.accessCount;
  }
  // A run in which no task starts finds nothing.
  expect(accessCount).toBeGreaterThan(5 * count);
});

test("the hosts' own prunes take no only copy from a swarm with sticky volumes", async () => {
  const prunes = hostNames.map((name) => `prune ${name}`);
  for (let seed = from; seed < from + count / 2; seed += 1) {
    const steps = generateSequence(seed).steps.flatMap((step) =>
      step.startsWith("wait") ? [step, ...prunes] : step,
    );
    await runSequence({ seed, steps: ["cluster update --sticky-volumes", ...steps] });
  }
});
