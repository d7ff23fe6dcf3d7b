// Runs a range of seeds on all cores. A seed determines its run, so the thread that runs it makes no difference.
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import type { RunRequest } from "./run-request.ts";
import type { RunResult } from "./simulation.ts";

export type SeedOutcome = { readonly result: RunResult } | { readonly failure: string };

/** Calls `onOutcome` as each run finishes, in no particular order. */
export async function runSeedsInParallel(
  { from, count }: { readonly from: number; readonly count: number },
  request: RunRequest,
  onOutcome: (outcome: SeedOutcome) => void,
): Promise<void> {
  const workers = Array.from(
    { length: Math.min(count, availableParallelism()) },
    () => new Worker(new URL("./seed-worker.ts", import.meta.url), { workerData: request }),
  );
  let nextSeed = from;
  const feed = async (worker: Worker): Promise<void> => {
    while (nextSeed < from + count) {
      worker.postMessage(nextSeed++);
      const [outcome] = await once(worker, "message");
      onOutcome(outcome);
    }
  };
  try {
    await Promise.all(workers.map(feed));
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
}
