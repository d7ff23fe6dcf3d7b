// Measures the admission rules, the problem list and the volume index in one process, at two sizes of a swarm.

import { listOperations } from "../../packages/swarmd/src/testing/large-swarm.ts";
import { listSharingOperations } from "../../packages/swarmd/src/testing/sharing-swarms.ts";
import { orderOfSides, type Pair } from "./baseline.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const nodeCounts = [20, 200] as const;

export async function measureGrowth({ signal }: Place, rounds: number): Promise<readonly Figure[]> {
  const results = new Map<string, Pair<number[]>>();
  // The first round warms up the JIT compiler. Each round builds new swarms, so that it finds nothing cached.
  for (let round = 0; round <= rounds; round += 1) {
    signal.throwIfAborted();
    for (const side of orderOfSides(round)) {
      const size = nodeCounts[side];
      const operations = { ...listOperations(size), ...listSharingOperations(size) };
      for (const [name, run] of Object.entries(operations)) {
        const times = results.get(name) ?? [[], []];
        results.set(name, times);
        const start = performance.now();
        run();
        if (round > 0) times[side].push(performance.now() - start);
      }
    }
  }
  return [...results].flatMap(([name, [usual, large]]) => [
    { name: `${name}, ${nodeCounts[0]} nodes`, unit: "ms", summary: summarize(usual) },
    { name: `- ${nodeCounts[1]} nodes`, unit: "ms", summary: summarize(large) },
    { name: "- ratio", unit: "×", summary: summarize(ratios(large, usual)) },
  ]);
}
