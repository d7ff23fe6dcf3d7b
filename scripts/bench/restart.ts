// Kills and restarts a manager with a large store. Measures the time until it serves requests, and memory per task.
import { setTimeout as pause } from "node:timers/promises";
import { say, waitUntil } from "../lib/base/run.ts";
import type { LocalNode } from "../lib/swarm/local-node.ts";
import { readMemory } from "./everyday/footprint.ts";
import { inspectorFlag, readHeap } from "./inspector.ts";
import { connect, type Managers, type Place, withManagers } from "./managers.ts";
import type { Figure } from "./report.ts";
import { fillStore, services, tasks } from "./scale/full-store.ts";
import { ratios, summarize } from "./statistics.ts";

const serveTimeoutMs = 120_000;
/** A manager returns its freed memory once it has been quiet for ten seconds. */
const restMs = 25_000;
const bytesPerMib = 1024 ** 2;

interface Memory {
  readonly rssBytes: number;
  readonly privateBytes: number;
  readonly heapBytes: number;
}

export async function measureRestart(place: Place, rounds: number): Promise<readonly Figure[]> {
  const nodeFlags = [inspectorFlag];
  return await withManagers(place, { count: 1, nodeFlags }, async (world) => {
    const empty = await restart(world);
    const before = await measureMemory(world.swarm.manager);
    await fillStore(world, place.signal);
    const times: number[] = [];
    const memories: Memory[] = [];
    for (let round = 1; round <= rounds; round += 1) {
      place.signal.throwIfAborted();
      const elapsedMs = await restart(world);
      times.push(elapsedMs);
      memories.push(await measureMemory(world.swarm.manager));
      say(`restart: round ${round}: serving after ${elapsedMs.toFixed(0)} ms`);
    }
    await pause(restMs, undefined, { signal: place.signal });
    const rested = readMemory([String(world.swarm.manager.process?.pid)]).private;
    const name = `private memory ${restMs / 1000} s after the last restart`;
    return [
      ...toFigures({ empty, before, times, memories }),
      { name, unit: "MiB", summary: summarize([rested]) },
    ];
  });
}

function toFigures(measured: {
  readonly empty: number;
  readonly before: Memory;
  readonly times: readonly number[];
  readonly memories: readonly Memory[];
}): readonly Figure[] {
  const { empty, before, times, memories } = measured;
  const perTask = (kind: keyof Memory): readonly number[] =>
    memories.map((memory) => (memory[kind] - before[kind]) / tasks);
  const mib = (kind: keyof Memory): readonly number[] =>
    memories.map((memory) => memory[kind] / bytesPerMib);
  return [
    { name: "restart, empty store", unit: "ms", summary: summarize([empty]) },
    {
      name: `restart, ${services} services, ${tasks} tasks`,
      unit: "ms",
      summary: summarize(times),
    },
    {
      name: "restart, full / empty store",
      unit: "×",
      summary: summarize(ratios(times, Array(times.length).fill(empty))),
    },
    { name: "RSS after restart", unit: "MiB", summary: summarize(mib("rssBytes")) },
    { name: "private memory after restart", unit: "MiB", summary: summarize(mib("privateBytes")) },
    { name: "heap in use after restart", unit: "MiB", summary: summarize(mib("heapBytes")) },
    { name: "RSS per task", unit: "B", summary: summarize(perTask("rssBytes")) },
    { name: "heap in use per task", unit: "B", summary: summarize(perTask("heapBytes")) },
  ];
}

/** Returns the milliseconds from process start to the first response, which must list every service. */
async function restart({ swarm }: Managers): Promise<number> {
  const { manager } = swarm;
  const before = await ask(manager);
  await manager.stop("SIGKILL");
  const start = performance.now();
  manager.start();
  const count = await waitUntil(() => ask(manager), {
    what: "the manager to serve",
    timeoutMs: serveTimeoutMs,
    watchDirectory: swarm.directory,
    isTimed: true,
  });
  const elapsedMs = performance.now() - start;
  if (count !== before)
    throw new Error(`only ${count} of ${before} services remain after the restart`);
  return elapsedMs;
}

/** Returns the number of services, or undefined if the manager does not respond. */
async function ask(manager: LocalNode): Promise<number | undefined> {
  const control = connect(manager);
  try {
    return await control.countServices();
  } catch {
    return undefined;
  } finally {
    control.close();
  }
}

async function measureMemory(node: LocalNode): Promise<Memory> {
  // Read the heap first: that forces a garbage collection, so the RSS excludes garbage too.
  const { allBytes: heapBytes } = await readHeap(node);
  const memory = readMemory([String(node.process?.pid)]);
  return {
    rssBytes: memory.resident * bytesPerMib,
    privateBytes: memory.private * bytesPerMib,
    heapBytes,
  };
}
