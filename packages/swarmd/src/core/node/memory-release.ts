// Decides when a node returns unused memory to the host.
import type { Millis } from "../lib/time.ts";

const mebibyte = 1024 * 1024;
export const checkIntervalMs: Millis = 10_000;
/**
 * For each action, the share of one CPU above which the process would soon need the memory again, and the smallest gain
 * that is worth the pause. A collection takes ten times as long as a trim.
 */
const limits = {
  collect: { cpuShareMax: 0.02, growthBytesMin: 6 * mebibyte },
  trim: { cpuShareMax: 0.1, growthBytesMin: 2 * mebibyte },
} as const;
/** Limits the pause of a collection, during which DNS queries wait. */
const usedHeapBytesMax = 64 * mebibyte;

export interface MemoryUse {
  /** Since the process started. */
  readonly cpuMs: Millis;
  /** The resident part of V8's heap. */
  readonly heapBytes: number;
  readonly usedHeapBytes: number;
  /** Resident memory outside the heap and its buffers. It grows when malloc keeps memory that was freed. */
  readonly otherBytes: number;
}

/** `trim` returns malloc's free memory. `collect` compacts V8's heap first. */
export type ReleaseAction = "collect" | "trim";

export class MemoryRelease {
  #cpuMs: Millis = 0;
  /** V8 compacts its heap once after a start, so only later growth needs a collection. */
  #smallestHeapBytes = Infinity;
  #smallestOtherBytes = 0;

  /** Call it every `checkIntervalMs`. */
  choose(use: MemoryUse, mayPause: boolean): ReleaseAction | undefined {
    const cpuShare = (use.cpuMs - this.#cpuMs) / checkIntervalMs;
    this.#cpuMs = use.cpuMs;
    this.#smallestHeapBytes = Math.min(this.#smallestHeapBytes, use.heapBytes);
    this.#smallestOtherBytes = Math.min(this.#smallestOtherBytes, use.otherBytes);
    const isDue = (action: ReleaseAction, growthBytes: number): boolean =>
      cpuShare < limits[action].cpuShareMax && growthBytes >= limits[action].growthBytesMin;
    const mayCollect = mayPause && use.usedHeapBytes <= usedHeapBytesMax;
    if (mayCollect && isDue("collect", use.heapBytes - this.#smallestHeapBytes)) return "collect";
    return isDue("trim", use.otherBytes - this.#smallestOtherBytes) ? "trim" : undefined;
  }

  /** Takes the memory use after an action. */
  done(action: ReleaseAction, use: MemoryUse): void {
    if (action === "collect") this.#smallestHeapBytes = use.heapBytes;
    this.#smallestOtherBytes = use.otherBytes;
  }
}
