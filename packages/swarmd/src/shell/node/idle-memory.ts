// Returns unused memory to the host. V8 collects when a program allocates, and malloc keeps most of what is freed, so an
// idle node would keep the memory of its last busy period.
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { checkIntervalMs, MemoryRelease, type MemoryUse } from "../../core/node/memory-release.ts";
import { trimHeap } from "../base/native/bindings.ts";

/** The number of collections after which V8 discards the bytecode of a function that has not run. */
const defaultBytecodeAge = 6;

/** Like `tuneCollector`, call this after the code cache has been saved. */
export function releaseMemoryWhenIdle(mayPause: () => boolean): void {
  const release = new MemoryRelease();
  setInterval(() => {
    const action = release.choose(readUse(), mayPause());
    if (action === undefined) return;
    if (action === "collect") collect();
    trimHeap();
    release.done(action, readUse());
  }, checkIntervalMs);
}

function readUse(): MemoryUse {
  const { system, user } = process.cpuUsage();
  const heap = getHeapStatistics();
  return {
    cpuMs: (system + user) / 1000,
    heapBytes: heap.total_physical_size,
    usedHeapBytes: heap.used_heap_size,
    otherBytes: process.memoryUsage.rss() - heap.total_physical_size - heap.external_memory,
  };
}

function collect(): void {
  // The flag adds `gc` to new contexts only. This flavor also shrinks the young generation and unmaps free pages.
  setFlagsFromString("--expose-gc");
  // Most compiled code has run only at startup. V8 compiles a function again when it is called.
  setFlagsFromString("--bytecode-old-age=1");
  runInNewContext('globalThis.gc?.({ type: "major", flavor: "last-resort" })');
  setFlagsFromString(`--bytecode-old-age=${defaultBytecodeAge}`);
}
