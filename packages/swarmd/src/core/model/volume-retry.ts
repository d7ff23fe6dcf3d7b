import { backOffDelayMs } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";

/** Exponential backoff limits, as in SwarmKit's volumequeue package. */
const retryDelayMsMin: Millis = 100;
export const volumeRetryDelayMsMax: Millis = 10 * 60 * 1000;

/**
 * Returns the delay before retrying a storage plugin call that has failed `failureCount` (at least 1) times in a row.
 */
export function volumeRetryDelayMs(failureCount: number): Millis {
  return backOffDelayMs({ firstMs: retryDelayMsMin, maxMs: volumeRetryDelayMsMax }, failureCount);
}
