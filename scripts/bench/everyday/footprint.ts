// Reads the memory and CPU time of the processes on a simulated host.
import { globSync } from "node:fs";
import { readIfThere } from "../../lib/base/read-if-there.ts";
import { executableOf } from "../../lib/hosts/host-processes.ts";

const msPerTick = 10;

export const memoryKinds = ["resident", "private"] as const;

/**
 * In MiB. Private memory is what no file backs, so the kernel cannot reclaim it without swap. Resident memory adds mapped
 * files, once per executable: the sum of RSS would count the code of 100 shims 100 times, and PSS would share it with the
 * other simulated hosts.
 */
export type Memory = Readonly<Record<(typeof memoryKinds)[number], number>>;

/** Returns the total memory of the processes. One that has exited counts as zero. */
export function readMemory(pids: readonly string[]): Memory {
  const files = new Map<string, number>();
  let anonymous = 0;
  for (const pid of pids) {
    const status = readIfThere(`/proc/${pid}/status`);
    const read = (field: string): number => readMib(status, field) ?? 0;
    const executable = executableOf(pid);
    files.set(executable, Math.max(files.get(executable) ?? 0, read("RssFile")));
    anonymous += read("RssAnon") + read("RssShmem");
  }
  return { resident: anonymous + sum([...files.values()]), private: anonymous };
}

/** Reads a kB field from a /proc file and returns it in MiB. */
export function readMib(text: string, field: string): number | undefined {
  const kib = new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(text)?.[1];
  return kib === undefined ? undefined : Number(kib) / 1024;
}

/** Starts measuring. The returned function reports the CPU usage since this call, in percent of one core. */
export function watchCpu(listProcesses: () => readonly string[]): () => number {
  const before = readCpuMs(listProcesses());
  const startMs = performance.now();
  return () => {
    const pids = listProcesses();
    const used = [...readCpuMs(pids)].map(([counter, ms]) => ms - (before.get(counter) ?? 0));
    // A process that exits adds the time of its whole life to its parent's counter.
    const earlier = [...before].flatMap(([counter, ms]) =>
      pids.includes(/\d+/.exec(counter)?.[0] ?? "") ? [] : ms,
    );
    return (100 * (sum(used) - sum(earlier))) / (performance.now() - startMs);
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
