// Reads the usage of tasks by summing their processes. A task's cgroup has controllers only for the limits that it sets,
// so the cgroup's own counters are usually missing.
import { readdirSync } from "node:fs";
import type { Task } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { findNumber, parseProcessCpu } from "../../../core/usage/kernel-files.ts";
import { sumPairs, type UsageCounters } from "../../../core/usage/usage.ts";
import type { Clock } from "../../base/clock.ts";
import { parseStat } from "../executor/host-process.ts";
import { forEachInSlices, readKernelFile } from "../executor/kernel-file.ts";
import type { TaskReadings } from "../executor/port.ts";

/** `listCgroup` returns a task's PIDs. Without cgroups, the task's process group is used. */
export async function readProcessUsage(
  tasks: readonly Task[],
  listCgroup: ((task: Task) => readonly string[]) | undefined,
  clock: Clock,
): Promise<TaskReadings> {
  const counters = new Map<string, UsageCounters>();
  if (tasks.length === 0) return { counters };
  const listPids = listCgroup ?? (await scanProcessGroups());
  await forEachInSlices(tasks, (task) => {
    const pids = listPids(task);
    if (pids.length > 0) counters.set(task.id, sumProcesses(pids, clock.now()));
  });
  return { counters };
}

async function scanProcessGroups(): Promise<(task: Task) => readonly string[]> {
  const groups = new Map<number | undefined, string[]>();
  const pids = readdirSync("/proc").filter((name) => /^\d/.test(name));
  await forEachInSlices(pids, (pid) => {
    const groupId = parseStat(readKernelFile(`/proc/${pid}/stat`))?.groupId;
    if (!groupId) return;
    const members = groups.get(groupId) ?? [];
    members.push(pid);
    groups.set(groupId, members);
  });
  return ({ status }) => groups.get(status.container?.pid) ?? [];
}

function sumProcesses(pids: readonly string[], atMs: Millis): UsageCounters {
  const read = (file: string): readonly string[] =>
    pids.map((pid) => readKernelFile(`/proc/${pid}/${file}`));
  const transfers = read("io")
    .filter((text) => text !== "")
    .map(
      (text) =>
        [
          findNumber(text, /^read_bytes: (\d+)/m),
          findNumber(text, /^write_bytes: (\d+)/m),
        ] as const,
    );
  return {
    atMs,
    cpuSeconds: read("stat").reduce((sum, text) => sum + parseProcessCpu(text), 0),
    memoryBytes: read("status").reduce(
      (sum, text) => sum + findNumber(text, /^VmRSS:\s+(\d+)/m) * 1024,
      0,
    ),
    disk: transfers.length === 0 ? undefined : sumPairs(transfers),
    // Processes share the host's network.
    network: undefined,
  };
}
