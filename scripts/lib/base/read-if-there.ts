import { readFileSync } from "node:fs";

/** Reads a file that may vanish at any time, as those in /proc and of cgroups do. Returns "" if it cannot be read. */
export function readIfThere(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
