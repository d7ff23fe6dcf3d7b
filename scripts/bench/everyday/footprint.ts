// Reads the memory and CPU time of the processes on a simulated host.
import { globSync } from "node:fs";
import { readIfThere } from "../../lib/base/read-if-there.ts";
import { executableOf } from "../../lib/hosts/host-processes.ts";
import { readMib } from "../idle-memory.ts";

const msPerTick = 10;

/**
 * Returns resident memory, with mapped files counted once per executable. The sum of RSS would count the code of 100
 * shims 100 times, and PSS would share it with the other simulated hosts.
 */
export function readMemoryMib(pids: readonly string[]): number {
  const read = (pid: string, field: string): number =>
    readMib(readIfThere(`/proc/${pid}/status`), field) ?? 0;
  const files = new Map<string, number>();
  for (const pid of pids) {
    const executable = executableOf(pid);
    files.set(executable, Math.max(files.get(executable) ?? 0, read(pid, "RssFile")));
  }
  return sum([
    ...files.values(),
    ...pids.map((pid) => read(pid, "RssAnon") + read(pid, "RssShmem")),
  ]);
}

/** Starts measuring. The returned function reports the CPU usage since this call, in percent of one core. */
export function watchCpu(listProcesses: () => readonly string[]): () => number {
  const before = readCpuMs(listProcesses());
  const startMs = performance.now();
  return () => {
    const used = [...readCpuMs(listProcesses())].map(
      ([counter, ms]) => ms - (before.get(counter) ?? 0),
    );
    return (100 * sum(used)) / (performance.now() - startMs);
  };
}

/** Returns a counter for each thread, because ticks are too coarse for idle processes, and one for exited children. */
function readCpuMs(pids: readonly string[]): ReadonlyMap<string, number> {
  const counters = new Map<string, number>();
  for (const pid of pids) {
    for (const path of globSync(`/proc/${pid}/task/*/schedstat`)) {
      const [nanos = ""] = readIfThere(path).split(" ");
      if (nanos !== "") counters.set(path, Number(nanos) / 1e6);
    }
    const fields = readIfThere(`/proc/${pid}/stat`)
      .replace(/^.*\) /s, "")
      .split(" ");
    const childTicks = fields.slice(13, 15).map(Number);
    if (childTicks.length > 0) counters.set(pid, sum(childTicks) * msPerTick);
  }
  return counters;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
