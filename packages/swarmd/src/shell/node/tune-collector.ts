import { setFlagsFromString } from "node:v8";

/**
 * Has V8 collect the whole heap when that has doubled. Left alone, V8 13 does so after every 64 MiB of buffers, however
 * large the heap: a fifth of the time of a manager with 100,000 tasks. Without that it would let the heap grow fourfold.
 *
 * These are no options of the command line, where Node would refuse to start for one that it does not know any more. V8
 * takes compiled code only under the flags that it was compiled with, so this comes after a start has kept its own.
 */
export function tuneCollector(): void {
  if (!process.versions.v8.startsWith("13.")) return;
  setFlagsFromString("--external-memory-accounted-in-global-limit");
  setFlagsFromString("--heap-growing-percent=100");
}
