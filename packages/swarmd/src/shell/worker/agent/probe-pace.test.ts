import { expect, test } from "vitest";
import { createPrng } from "../../../core/lib/prng.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { listSeeds } from "../../../testing/seeds.ts";
import { ProbePace } from "./probe-pace.ts";

/** Returns the times of a probe's runs, on a node that is woken at these times. */
async function follow(wakes: readonly number[], endMs: number): Promise<readonly number[]> {
  const clock = new ManualClock();
  const startMs = clock.now();
  const pace = new ProbePace(clock);
  const stopping = new AbortController();
  const runs: number[] = [];
  const probe = async (): Promise<void> => {
    for (; !stopping.signal.aborted; await pace.next(stopping.signal))
      runs.push(clock.now() - startMs);
  };
  const probing = probe();
  for (const atMs of wakes) clock.setTimer(startMs + atMs, () => pace.wake());
  while (clock.now() < startMs + endMs) {
    clock.advance(await clock.untilTimer());
    await new Promise(setImmediate);
  }
  stopping.abort();
  await probing;
  expect(clock.nextTimer()).toBeUndefined();
  return runs;
}

test.each(listSeeds("1+20"))(
  "probes run every 5 s for two minutes after any activity, and otherwise every 30 s: %i",
  async (seed) => {
    const prng = createPrng(seed);
    const wakes = [0];
    while (wakes.length < 20)
      wakes.push((wakes.at(-1) ?? 0) + 0.5 + Math.floor(prng() ** 2 * 300_000));
    const endMs = (wakes.at(-1) ?? 0) + 300_000;
    const runs = await follow(wakes.slice(1), endMs);
    const isActive = (ms: number): boolean => wakes.some((at) => at <= ms && ms <= at + 120_000);
    const expected = Array.from({ length: endMs / 5000 }, (_, round) => round * 5000).filter(
      (ms) => isActive(ms) || ms % 30_000 === 0,
    );
    expect(runs.slice(0, expected.length)).toEqual(expected);
  },
);
