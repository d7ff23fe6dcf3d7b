import { setFlagsFromString } from "node:v8";

/**
 * Makes V8 run a full garbage collection when the heap has doubled. By default, V8 14 runs one after every 64 MiB of
 * buffer allocations regardless of heap size, which takes a fifth of the time of a manager with 100,000 tasks. Without
 * that trigger, it would let the heap grow fourfold.
 *
 * The flags are not passed on the command line, because Node.js refuses to start with a flag that it no longer knows.
 * V8 accepts cached code only under the flags it was compiled with, so call this after the code cache has been saved.
 */
export function tuneCollector(): void {
  if (!process.versions.v8.startsWith("14.")) return;
  setFlagsFromString("--external-memory-accounted-in-global-limit");
  setFlagsFromString("--heap-growing-percent=100");
  // V8 compacts its heap twice when a process becomes idle. The second collection costs as much, and frees little.
  setFlagsFromString("--memory-reducer-gc-count=1");
}
