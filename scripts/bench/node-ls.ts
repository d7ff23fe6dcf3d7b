// Measures the total run time of `swarmctl node ls`. The baseline is a Node process that exits immediately.
import { runOrThrow } from "../lib/base/run.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";
import type { World } from "./world.ts";

/** The number of runs of each command per round. */
const runsPerRound = 4;

export async function measureNodeLs(world: World, rounds: number): Promise<readonly Figure[]> {
  const list: number[] = [];
  const empty: number[] = [];
  // The first run only warms the caches.
  for (let runs = 0; runs <= rounds * runsPerRound; runs++) {
    world.signal.throwIfAborted();
    const emptyMs = await time(() => runOrThrow(process.execPath, ["-e", ""]));
    const listMs = await time(() => world.swarm.mustCtl("node", "ls"));
    if (runs === 0) continue;
    empty.push(emptyMs);
    list.push(listMs);
  }
  return [
    { name: "swarmctl node ls", unit: "ms", summary: summarize(list) },
    { name: 'node -e ""', unit: "ms", summary: summarize(empty) },
    {
      name: "node ls / empty start",
      unit: "×",
      summary: summarize(ratios(list, empty)),
    },
  ];
}

export async function time(run: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await run();
  return performance.now() - start;
}
