// Finds a task's processes where swarmd cannot create cgroups. Each process has the task's directory in its
// environment.

import { existsSync, statSync } from "node:fs";
import { isAbsolute } from "node:path";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import { listPids, signalIfThere } from "../executor/host-process.ts";
import { readKernelFile } from "../executor/kernel-file.ts";

/** The polling interval while waiting for processes to exit, in milliseconds. */
const lookIntervalMs = 100;

/** The environment variable that holds the directory of a process's task. */
export const taskVariable = "SWARMKIT_TASK";

/** Kills all processes of a task. Returns true if there were none. */
export function killStrays(taskDirectory: string): boolean {
  const mark = `${taskVariable}=${taskDirectory}`;
  const strays = listPids().filter((pid) => readEnvironment(pid).includes(mark));
  for (const pid of strays) signalIfThere(pid, "SIGKILL");
  return strays.length === 0;
}

/**
 * Stops the tasks whose directories are missing from `root`, which happens when the state directory is emptied and the
 * node rejoins under a new ID. The tasks get a grace period. Returns their directories.
 */
export async function endForgotten(
  root: string,
  {
    clock,
    graceMs,
    signal: stopping,
  }: { readonly clock: Clock; readonly graceMs: Millis; readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const first = findForgotten(root);
  const killAt = clock.now() + graceMs;
  for (let left = first; left.length > 0 && !stopping.aborted; left = findForgotten(root)) {
    const signal = clock.now() < killAt ? "SIGTERM" : "SIGKILL";
    if (left === first || signal === "SIGKILL") {
      for (const { pid } of left) signalIfThere(pid, signal);
    }
    await pause(clock, lookIntervalMs, stopping);
  }
  return [...new Set(first.map(({ directory }) => directory))];
}

function findForgotten(
  root: string,
): readonly { readonly pid: number; readonly directory: string }[] {
  // A relative path could refer to another directory in another process.
  if (!isAbsolute(root)) return [];
  const mark = `${taskVariable}=${root}/`;
  return listPids().flatMap((pid) => {
    const entry = readEnvironment(pid).find((variable) => variable.startsWith(mark));
    const directory = entry?.slice(taskVariable.length + 1);
    const isForgotten = directory !== undefined && !existsSync(directory) && hasOurFiles(pid);
    return isForgotten ? [{ pid, directory }] : [];
  });
}

/** Whether the process has the same root directory. In a container, the same path is a different directory. */
function hasOurFiles(pid: number): boolean {
  try {
    const [own, other] = ["/", `/proc/${pid}/root`].map((path) => statSync(path));
    return own?.dev === other?.dev && own?.ino === other?.ino;
  } catch {
    // The process has exited or belongs to another user.
    return false;
  }
}

function readEnvironment(pid: number): readonly string[] {
  return readKernelFile(`/proc/${pid}/environ`).split("\0");
}
