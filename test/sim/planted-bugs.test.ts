import { isDeepStrictEqual } from "node:util";
import { describe, expect, test } from "vitest";
import type { PlantedBug } from "./planted-bug.ts";
import { plantedBugs } from "./planted-bugs.ts";
import { RunFailure } from "./report.ts";
import { runSimulation } from "./simulation.ts";

/** The runs that have passed without a bug. A run is deterministic, and many bugs ask for the same conditions. */
const passed: (Pick<PlantedBug, "config" | "surround"> & { readonly seed: number })[] = [];

describe.each(plantedBugs)("when $title", (bug) => {
  test("a run detects the bug, and the same runs pass without it", () => {
    const found = withUndo([bug.surround, bug.spoil], () => search(bug));
    expect(bug.breaks, found.message).toContain(found.invariant);
    expect(found.message).toContain(`npm run sim -- --seed ${found.seed}`);
    for (let seed = 1; seed <= found.seed; seed += 1) runWithoutBug(bug, seed);
  });
});

function runWithoutBug({ config, surround }: PlantedBug, seed: number): void {
  const run = { config, seed, surround };
  if (passed.some((it) => isDeepStrictEqual(it, run))) return;
  withUndo([surround], () => runSimulation(seed, { config }));
  passed.push(run);
}

/** The first run that fails. */
function search({ config, makeManager, seedsMax, title }: PlantedBug): RunFailure {
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    try {
      runSimulation(seed, { config, ...(makeManager && { makeManager }) });
    } catch (error) {
      if (error instanceof RunFailure) return error;
      throw error;
    }
  }
  throw new Error(`${seedsMax} runs did not notice that ${title}`);
}

function withUndo<T>(changes: readonly ((() => () => void) | undefined)[], run: () => T): T {
  const undos = changes.map((change) => change?.());
  try {
    return run();
  } finally {
    for (const undo of undos.reverse()) undo?.();
  }
}
