import { readFileSync } from "node:fs";

/** Reads a file that may disappear at any time, such as a /proc or cgroup file. Returns "" if it cannot be read. */
export function readIfThere(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
