// What executors, nodes and the leader share about resource usage.
import type { Millis } from "../lib/time.ts";

/** The exchange that returns a node's usage. Its query is a GetUsageRequest in base64url. */
export const usagePathPrefix = "/swarmd/usage?";

/** Listed in the features label of nodes that serve that exchange. */
export const usageFeature = "usage";

export const sampleSeconds = 5;
/** A node at rest takes one sample in this many rounds of `sampleSeconds`. */
export const restingRounds = 6;
export const historySecondsMax = 3600;

/** Bytes read and written, or received and transmitted. */
export type BytePair = readonly [input: number, output: number];

/** One reading of a host or task. Everything but the memory is cumulative. */
export interface UsageCounters {
  readonly atMs: Millis;
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
  /** Undefined if it cannot be measured. */
  readonly disk: BytePair | undefined;
  readonly network: BytePair | undefined;
}

export function sumPairs(pairs: readonly BytePair[]): BytePair {
  return pairs.reduce((sum, pair) => [sum[0] + pair[0], sum[1] + pair[1]], [0, 0]);
}
