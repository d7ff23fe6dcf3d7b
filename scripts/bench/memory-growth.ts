// Watches how much the resident memory of processes grows during an operation.
import { readIfThere } from "../lib/base/read-if-there.ts";
import { runOrThrow } from "../lib/base/run.ts";
import type { ContainerHosts } from "../lib/hosts/container-hosts.ts";
import { readMib } from "./everyday/footprint.ts";

const intervalMs = 100;

export function findSwarmdPids(hosts: ContainerHosts): Promise<readonly number[]> {
  return Promise.all(
    hosts.local.nodes.map(async ({ stateDirectory }) => {
      const pattern = `^${process.execPath} .*${stateDirectory}`;
      return Number((await runOrThrow("pgrep", ["--newest", "--full", pattern])).stdout);
    }),
  );
}

/** The returned function stops watching, and returns the largest growth of any of the processes, in MiB. */
export function watchGrowth(
  pids: readonly number[],
  before: readonly number[] = pids.map(readRss),
): () => number {
  let growthMib = 0;
  const timer = setInterval(() => {
    growthMib = Math.max(
      growthMib,
      ...pids.map((pid, index) => readRss(pid) - (before[index] ?? 0)),
    );
  }, intervalMs).unref();
  return () => {
    clearInterval(timer);
    return growthMib;
  };
}

function readRss(pid: number): number {
  return readMib(readIfThere(`/proc/${pid}/status`), "VmRSS") ?? 0;
}
