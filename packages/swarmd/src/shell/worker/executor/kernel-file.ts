import { readFileSync } from "node:fs";
import { setImmediate } from "node:timers/promises";

/** The number of tasks or processes whose files are read in one turn of the event loop. */
const sliceLength = 50;

/**
 * Reads a file in /proc or /sys, or returns an empty string: a process can exit at any time, and a cgroup has files only
 * for its controllers. These files are in memory, and asynchronous reads would take ten times the CPU time.
 */
export function readKernelFile(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

/** Visits the items without blocking the event loop for long. */
export async function forEachInSlices<T>(
  items: readonly T[],
  visit: (item: T) => void,
): Promise<void> {
  for (const [index, item] of items.entries()) {
    if (index > 0 && index % sliceLength === 0) await setImmediate();
    visit(item);
  }
}
