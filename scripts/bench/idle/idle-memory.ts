// Measures the memory of an idle manager and worker shortly after startup. The baseline is an empty Node process.
import { type ChildProcess, spawn } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { type Memory, memoryKinds, readMemory } from "../everyday/footprint.ts";
import type { Figure } from "../report.ts";
import { ratios, summarize } from "../statistics.ts";
import type { World } from "../world.ts";

/** Long enough for the garbage from startup to be collected. */
const settleMs = 5000;
const sampleIntervalMs = 500;

export async function measureIdleMemory(world: World, rounds: number): Promise<readonly Figure[]> {
  const empty = spawn(process.execPath, ["-e", "setInterval(() => {}, 1 << 30)"], {
    stdio: "ignore",
  });
  try {
    const [manager, worker] = world.swarm.nodes.map((node) => node.process);
    await pause(settleMs, undefined, { signal: world.signal });
    const samples: { manager: Memory; worker: Memory; empty: Memory }[] = [];
    for (let round = 0; round < rounds; round++) {
      await pause(sampleIntervalMs, undefined, { signal: world.signal });
      const [ofManager, ofWorker] = [memoryOf(manager), memoryOf(worker)];
      samples.push({ manager: ofManager, worker: ofWorker, empty: memoryOf(empty) });
    }
    return memoryKinds.flatMap((kind) => toFigures(samples, kind));
  } finally {
    empty.kill();
  }
}

function toFigures(
  samples: readonly { readonly [who in "manager" | "worker" | "empty"]: Memory }[],
  kind: keyof Memory,
): readonly Figure[] {
  const series = (who: "manager" | "worker" | "empty"): readonly number[] =>
    samples.map((sample) => sample[who][kind]);
  const empty = series("empty");
  const figures = (["manager", "worker"] as const).flatMap((who): readonly Figure[] => {
    const name = `idle ${who}, ${kind} memory`;
    const used = series(who);
    return [
      { name, unit: "MiB", summary: summarize(used) },
      { name: `${name} / empty Node`, unit: "×", summary: summarize(ratios(used, empty)) },
    ];
  });
  const baseline = `empty Node, ${kind} memory`;
  return [...figures, { name: baseline, unit: "MiB", summary: summarize(empty) }];
}

function memoryOf(child: ChildProcess | undefined): Memory {
  const memory = readMemory([String(child?.pid)]);
  if (memory.resident === 0) throw new Error("a process exited during the memory measurement");
  return memory;
}
