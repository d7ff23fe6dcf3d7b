// A simulation of many hours that checks for memory growth while services change and managers, nodes and tasks
// occasionally fail. Clients make few requests, because their entire history is kept until the end.
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { forgetIdleMessages, idleMessagesMs } from "../../packages/proto/src/index.ts";
import type { RunConfig } from "./run-config.ts";
import { type RunResult, runSimulation } from "./simulation.ts";

const hourMs = 3_600_000;
/** The time that caches need to fill. */
const warmUpMs = hourMs / 6;
/** Heap usage fluctuates with the size of the Raft logs, so the minimum of each hour's samples is used. */
const sampleMs = hourMs / 12;
const bytesPerMib = 1024 ** 2;

const config: Partial<RunConfig> = {
  managersCount: 3,
  agentsCount: 4,
  clientsCount: 1,
  keysCount: 1,
  clientPauseMs: 120_000,
  hasServices: true,
  rotationsCount: 0,
  badMoments: {},
  faults: {
    kill: 900_000,
    transfer: 900_000,
    "agent crash": 900_000,
    "task failures": 120_000,
    availability: 300_000,
  },
};

/** Calls `tell` with the minimum heap usage of each hour, excluding the first ten minutes. */
export function runLong(
  seed: number,
  hours: number,
  tell: (sample: { readonly hours: number; readonly heapMib: number }) => void,
): RunResult {
  setFlagsFromString("--expose-gc");
  const collectGarbage: () => void = runInNewContext("gc");
  let sampleAtMs = warmUpMs;
  let leastBytes = Infinity;
  let forgetAtMs = idleMessagesMs;
  const watcher = (atMs: number): void => {
    // swarmd does this periodically too.
    if (atMs >= forgetAtMs) {
      forgetAtMs += idleMessagesMs;
      forgetIdleMessages();
    }
    if (atMs < sampleAtMs) return;
    collectGarbage();
    leastBytes = Math.min(leastBytes, process.memoryUsage().heapUsed);
    if (sampleAtMs % hourMs === 0) {
      tell({ hours: sampleAtMs / hourMs, heapMib: leastBytes / bytesPerMib });
      leastBytes = Infinity;
    }
    sampleAtMs += sampleMs;
  };
  return runSimulation(seed, { config: { ...config, faultsMs: hours * hourMs }, watcher });
}
