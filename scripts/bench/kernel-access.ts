// Measures the CPU time that a node spends on a new network and on a new container, including its child processes.
import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { runOrThrow } from "../lib/base/run.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { checkOutRelease } from "../lib/swarm/previous-release.ts";
import { comparePair, orderOfSides, type Pair } from "./baseline.ts";
import { LoneNode } from "./kernel-access/lone-node.ts";
import type { Figure } from "./report.ts";
import { summarize } from "./statistics.ts";

/** Child processes are accounted in ticks of 10 ms, so each figure is the mean of many. */
const count = 16;
/** Covers the polls that follow the node's start. */
const warmUpMs = 5000;
/** Longer than a node delays the saving of names, so that no two steps share one. */
const settleMs = 300;
const names = [
  "CPU time of a new network",
  "CPU time of a new container",
  "longest event loop block",
];

export async function measureKernelAccess(
  { baseline, signal }: { readonly baseline: string | undefined; readonly signal: AbortSignal },
  rounds: number,
): Promise<readonly Figure[]> {
  if (!hasNetworkLabFor("kernel-access")) return [];
  const sources = [baseline && (await checkOut(baseline)), resolve(".")];
  const runs: Pair<(readonly number[])[]> = [[], []];
  for (let round = 1; round <= rounds; round += 1) {
    for (const side of orderOfSides(round)) {
      signal.throwIfAborted();
      if (sources[side]) runs[side].push(await measureNode(sources[side]));
    }
  }
  return names.flatMap((name, row) => {
    const series = (side: 0 | 1): readonly number[] =>
      runs[side].map((run) => run[row] ?? Number.NaN);
    if (baseline === undefined) return { name, unit: "ms", summary: summarize(series(1)) };
    return comparePair(name, "ms", [series(0), series(1)]);
  });
}

async function checkOut(name: string): Promise<string> {
  const { stdout } = await runOrThrow("git", ["rev-parse", "--short=12", `${name}^{commit}`]);
  return await checkOutRelease(stdout.trim());
}

/** Returns a value for each of `names`. Ends before the node's first periodic check, unless the machine is busy. */
async function measureNode(sources: string): Promise<readonly number[]> {
  await using node = await LoneNode.start(sources);
  await node.addNetwork(1);
  await node.addContainer(1, 1);
  await setTimeout(warmUpMs);
  const measure = async (add: (number: number) => Promise<void>): Promise<number> => {
    const before = await node.readCpuMs();
    for (let number = 2; number < 2 + count; number += 1) {
      await add(number);
      await setTimeout(settleMs);
    }
    return ((await node.readCpuMs()) - before) / count;
  };
  const containerMs = await measure((task) => node.addContainer(1, task));
  const networkMs = await measure((network) => node.addNetwork(network));
  await node.ask({ samplesLoop: true });
  await node.addNetwork(100);
  await node.addContainer(100, 100);
  return [networkMs, containerMs, (await node.ask({})).blockMsMax];
}
