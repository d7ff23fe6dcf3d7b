// A worker thread of `runSeedsInParallel`: receives one seed at a time and replies with the outcome of its run.
import { parentPort, workerData } from "node:worker_threads";
import type { SeedOutcome } from "./parallel-seeds.ts";
import { RunFailure } from "./report.ts";
import { prepareRuns } from "./run-request.ts";
import { runSimulation } from "./simulation.ts";

const options = prepareRuns(workerData);

function runSeed(seed: number): SeedOutcome {
  try {
    return { result: runSimulation(seed, options) };
  } catch (error) {
    if (!(error instanceof RunFailure)) throw error;
    return { failure: error.message };
  }
}

parentPort?.on("message", (seed: number) => parentPort?.postMessage(runSeed(seed)));
