/** The delays of an exponential back-off. */
interface BackOffLimits {
  readonly firstMs: number;
  readonly maxMs: number;
  /** Defaults to 2. */
  readonly factor?: number;
}

/** Returns the delay that follows `earlierCount` delays in a row. Callers add their own jitter. */
export function backOffDelayMs(limits: BackOffLimits, earlierCount: number): number {
  const { firstMs, maxMs, factor = 2 } = limits;
  return Math.min(firstMs * factor ** earlierCount, maxMs);
}
