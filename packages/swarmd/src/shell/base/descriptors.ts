import { readFileSync } from "node:fs";

/** Returns the limit on open file descriptors, or Infinity if it is unknown. */
export function descriptorsMax(): number {
  try {
    const limits = readFileSync("/proc/self/limits", "utf8");
    const soft = /^Max open files +([0-9]+) /m.exec(limits)?.[1];
    return soft === undefined ? Infinity : Number(soft);
  } catch {
    // Not Linux, or /proc is not mounted. The kernel still enforces its limit.
    return Infinity;
  }
}
