// Compares the working tree with an earlier commit. Each runs on its own pair of hosts, and measurements alternate.
import { setTimeout as pause } from "node:timers/promises";
import { hasReleaseFor } from "../../lib/swarm/previous-release.ts";
import { buildBaseline, comparePair, orderOfSides, type Pair } from "../baseline.ts";
import { type Memory, memoryKinds } from "../everyday/footprint.ts";
import type { Figure } from "../report.ts";
import { summarize } from "../statistics.ts";
import { measureThroughput } from "./throughput.ts";
import { TwoHosts } from "./two-hosts.ts";

const tasksCount = 50;
/** Long enough for V8 to collect the garbage from starting the tasks. */
const settleMs = 20_000;
const memoryIntervalMs = 2000;
const dnsMs = 2000;
const bytesPerMib = 1024 ** 2;

interface Rate {
  readonly name: string;
  readonly unit: string;
  measure(hosts: TwoHosts): Promise<number>;
}

const rates: readonly Rate[] = [
  dnsRate("service name", "server"),
  dnsRate("external name", "server.example.test"),
  streamRate("virtual IP"),
  streamRate("mesh"),
];

export async function compareWithRelease(
  commit: string,
  rounds: number,
  signal: AbortSignal,
): Promise<readonly Figure[]> {
  if (!(await hasReleaseFor("networks before and after", commit))) return [];
  const swarmd = await buildBaseline(commit);
  const started: TwoHosts[] = [];
  const start = async (program?: string): Promise<TwoHosts> => {
    const hosts = await TwoHosts.start(program);
    started.push(hosts);
    return hosts;
  };
  try {
    const both: Pair<TwoHosts> = [await start(swarmd), await start()];
    await Promise.all(both.map((hosts) => hosts.fillWorker(tasksCount)));
    await pause(settleMs, undefined, { signal });
    // Measure memory first, because load makes the heaps grow.
    const figures = [...(await compareMemory(both, rounds, signal))];
    for (const rate of rates) figures.push(...(await compareRate(rate, both, rounds, signal)));
    return figures;
  } finally {
    for (const hosts of started) await hosts.destroy();
  }
}

async function compareMemory(
  both: Pair<TwoHosts>,
  rounds: number,
  signal: AbortSignal,
): Promise<readonly Figure[]> {
  const [before, after]: Pair<Memory[]> = [[], []];
  for (let round = 1; round <= rounds; round += 1) {
    await pause(memoryIntervalMs, undefined, { signal });
    before.push(both[0].readWorkerMemory());
    after.push(both[1].readWorkerMemory());
  }
  return memoryKinds.flatMap((kind) => {
    const name = `worker with ${tasksCount} tasks, ${kind} memory`;
    const series: Pair<number[]> = [before.map((one) => one[kind]), after.map((one) => one[kind])];
    const growth = series[1].map((value, round) => value - (series[0][round] ?? Number.NaN));
    return [
      ...comparePair(name, "MiB", series),
      {
        name: `${name}, after - before`,
        unit: "MiB",
        summary: summarize(growth),
      },
    ];
  });
}

async function compareRate(
  { name, unit, measure }: Rate,
  both: Pair<TwoHosts>,
  rounds: number,
  signal: AbortSignal,
): Promise<readonly Figure[]> {
  const series: Pair<number[]> = [[], []];
  // Round 0 lets the JIT compiler warm up and does not count.
  for (let round = 0; round <= rounds; round += 1) {
    for (const side of orderOfSides(round)) {
      signal.throwIfAborted();
      const value = await measure(both[side]);
      if (round > 0) series[side].push(value);
    }
  }
  return comparePair(name, unit, series);
}

function dnsRate(kind: string, name: string): Rate {
  return {
    name: `DNS responses, ${kind}`,
    unit: "1/s",
    measure: (hosts) => hosts.measureDns(name, dnsMs),
  };
}

function streamRate(name: string): Rate {
  const measure = async (hosts: TwoHosts): Promise<number> => {
    const path = (await hosts.listPaths()).across.find((other) => other.name === name);
    if (path === undefined) throw new Error(`the hosts have no path called ${name}`);
    return (await measureThroughput(path)) / bytesPerMib;
  };
  return { name: `throughput, ${name}`, unit: "MiB/CPU s", measure };
}
