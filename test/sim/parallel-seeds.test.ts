import { expect, test } from "vitest";
import { runSeedsInParallel, type SeedOutcome } from "./parallel-seeds.ts";
import { runSimulation } from "./simulation.ts";

test("each seed runs once, with the same result as in the main thread", async () => {
  const outcomes: SeedOutcome[] = [];
  const request = { config: {}, bug: undefined };
  await runSeedsInParallel({ from: 7, count: 3 }, request, (outcome) => outcomes.push(outcome));
  expect(outcomes).toHaveLength(3);
  for (const seed of [7, 8, 9]) expect(outcomes).toContainEqual({ result: runSimulation(seed) });
});

test("an error in a worker thread fails the whole run", async () => {
  const request = { config: {}, bug: "no such bug" };
  const running = runSeedsInParallel({ from: 1, count: 1 }, request, () => {});
  await expect(running).rejects.toThrow(/no planted bug/);
});
