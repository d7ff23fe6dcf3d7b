// The memory of a swarmd together with all of its child processes.

import { globSync } from "node:fs";
import { readIfThere } from "../../lib/base/read-if-there.ts";
import { type Memory, readMemory } from "../everyday/footprint.ts";

/** `launcher` is the process that was started to enter the host; swarmd is the first Node process below it. */
export function readSwarmdMemory(launcher: number | undefined): Memory {
  const swarmd = listProcessTree(String(launcher)).find((pid) =>
    readIfThere(`/proc/${pid}/cmdline`).startsWith(`${process.execPath}\0`),
  );
  if (swarmd === undefined) throw new Error("swarmd exited while its memory was measured");
  return readMemory(listProcessTree(swarmd));
}

function listProcessTree(pid: string): readonly string[] {
  const lists = globSync(`/proc/${pid}/task/*/children`).map((path) => readIfThere(path));
  const children = lists.join(" ").match(/\d+/g) ?? [];
  return [pid, ...children.flatMap(listProcessTree)];
}
