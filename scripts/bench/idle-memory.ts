// Measures the memory of an idle manager and worker shortly after startup. The baseline is an empty Node process.
import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";
import type { World } from "./world.ts";

/** Long enough for the garbage from startup to be collected. */
const settleMs = 5000;
const sampleIntervalMs = 500;

interface Memory {
  /** Resident set size in MiB. Shared pages count in full for every process that maps them. */
  readonly rss: number;
  /** Proportional set size: a page shared by N processes counts as 1/N. Undefined if the kernel does not report it. */
  readonly pss: number | undefined;
}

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
    return (["rss", "pss"] as const).flatMap((kind) => toFigures(samples, kind));
  } finally {
    empty.kill();
  }
}

function toFigures(
  samples: readonly { readonly [who in "manager" | "worker" | "empty"]: Memory }[],
  kind: keyof Memory,
): readonly Figure[] {
  const series = (who: "manager" | "worker" | "empty"): readonly number[] =>
    samples.flatMap((sample) => sample[who][kind] ?? []);
  const empty = series("empty");
  if (empty.length < samples.length) return [];
  const figures = (["manager", "worker"] as const).flatMap((who): readonly Figure[] => {
    const name = `idle ${who}, ${kind.toUpperCase()}`;
    const used = series(who);
    return [
      { name, unit: "MiB", summary: summarize(used) },
      { name: `${name} / empty Node`, unit: "×", summary: summarize(ratios(used, empty)) },
    ];
  });
  const baseline = `empty Node, ${kind.toUpperCase()}`;
  return [...figures, { name: baseline, unit: "MiB", summary: summarize(empty) }];
}

function memoryOf(child: ChildProcess | undefined): Memory {
  const status = readFileSync(`/proc/${child?.pid}/status`, "utf8");
  const rss = readMib(status, "VmRSS");
  if (rss === undefined) throw new Error("a process exited during the memory measurement");
  return { rss, pss: readPss(child) };
}

function readPss(child: ChildProcess | undefined): number | undefined {
  try {
    return readMib(readFileSync(`/proc/${child?.pid}/smaps_rollup`, "utf8"), "Pss");
  } catch {
    // Older kernels lack this file, and reading it requires permission.
    return undefined;
  }
}

/** Reads a kB field from a /proc file and returns it in MiB. */
export function readMib(text: string, field: string): number | undefined {
  const kib = new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(text)?.[1];
  return kib === undefined ? undefined : Number(kib) / 1024;
}
