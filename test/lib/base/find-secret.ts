// Searches for leaked secrets on disk and in process memory.
import { closeSync, openSync, readFileSync, readSync } from "node:fs";
import { run } from "../../../scripts/lib/base/run.ts";

/** How much memory is searched at a time. */
const chunkBytes = 16 * 1024 * 1024;

/** Returns the values that appear in plaintext in any file under the directories. */
export async function findOnDisk(
  values: readonly string[],
  dirs: readonly string[],
): Promise<ReadonlySet<string>> {
  const words = ["--recursive", "--text", "--no-filename", "--only-matching", "--devices=skip"];
  const patterns = values.flatMap((value) => ["--regexp", value]);
  const { stdout } = await run("grep", [...words, "--fixed-strings", ...patterns, ...dirs]);
  return new Set(stdout.split("\n").filter((line) => line !== ""));
}

/** Whether the value appears in the writable memory of a running process. Requires root. */
export function isInMemory(value: string, pid: number): boolean {
  const memory = openSync(`/proc/${pid}/mem`, "r");
  try {
    return readFileSync(`/proc/${pid}/maps`, "utf8")
      .split("\n")
      .some((line) => {
        const [, start, end] = /^([0-9a-f]+)-([0-9a-f]+) rw/.exec(line) ?? [];
        if (start === undefined || end === undefined) return false;
        return isInRange(value, memory, [Number.parseInt(start, 16), Number.parseInt(end, 16)]);
      });
  } finally {
    closeSync(memory);
  }
}

function isInRange(
  value: string,
  memory: number,
  [start, end]: readonly [number, number],
): boolean {
  const chunk = Buffer.alloc(Math.min(chunkBytes, end - start));
  // Chunks overlap, so that a value on a chunk boundary is still found.
  for (let at = start; at < end; at += chunkBytes - value.length) {
    const length = Math.min(chunk.length, end - at);
    try {
      const bytes = readSync(memory, chunk, 0, length, at);
      if (chunk.subarray(0, bytes).includes(value)) return true;
    } catch {
      // The range has been unmapped in the meantime.
    }
  }
  return false;
}
