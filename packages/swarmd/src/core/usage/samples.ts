// Arithmetic on usage samples.
import type { UsageSample } from "@swarmkit/proto/types";
import type { UsageCounters } from "./usage.ts";

export const figures = [
  "cpuCores",
  "memoryBytes",
  "diskReadBytesPerSecond",
  "diskWriteBytesPerSecond",
  "networkReceiveBytesPerSecond",
  "networkTransmitBytesPerSecond",
] as const;

export type Figure = (typeof figures)[number];

/** Builds a sample that can be encoded, whatever numbers `read` returns. */
export function createSample(timeMs: number, read: (figure: Figure) => number): UsageSample {
  const bytes = (figure: Figure): number => Math.round(clamp(read(figure)));
  return {
    timeMs,
    cpuCores: clamp(read("cpuCores")),
    memoryBytes: bytes("memoryBytes"),
    diskReadBytesPerSecond: bytes("diskReadBytesPerSecond"),
    diskWriteBytesPerSecond: bytes("diskWriteBytesPerSecond"),
    networkReceiveBytesPerSecond: bytes("networkReceiveBytesPerSecond"),
    networkTransmitBytesPerSecond: bytes("networkTransmitBytesPerSecond"),
  };
}

/** Maps negative numbers and NaN to 0. */
export function clamp(value: number): number {
  return value > 0 ? Math.min(value, Number.MAX_SAFE_INTEGER) : 0;
}

export function sumSamples(samples: readonly UsageSample[], timeMs = 0): UsageSample {
  return createSample(timeMs, (figure) => samples.reduce((sum, one) => sum + one[figure], 0));
}

/** A counter that went back, as when an interface is removed, has the rate 0 for that interval. */
export function ratesBetween(before: UsageCounters, after: UsageCounters): UsageSample {
  const seconds = (after.atMs - before.atMs) / 1000;
  const rate = (from: number | undefined, to: number | undefined): number =>
    from === undefined || to === undefined || seconds <= 0 ? 0 : (to - from) / seconds;
  const rates: Record<Figure, number> = {
    cpuCores: rate(before.cpuSeconds, after.cpuSeconds),
    memoryBytes: after.memoryBytes,
    diskReadBytesPerSecond: rate(before.disk?.[0], after.disk?.[0]),
    diskWriteBytesPerSecond: rate(before.disk?.[1], after.disk?.[1]),
    networkReceiveBytesPerSecond: rate(before.network?.[0], after.network?.[0]),
    networkTransmitBytesPerSecond: rate(before.network?.[1], after.network?.[1]),
  };
  return createSample(0, (figure) => rates[figure]);
}
