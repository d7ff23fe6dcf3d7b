/** The minimum, median and maximum of a series of measurements. */
export interface Summary {
  readonly min: number;
  readonly median: number;
  readonly max: number;
}

/** Summarizes one or more values. For an even count, the median is the mean of the two middle values. */
export function summarize(values: readonly number[]): Summary {
  return { min: quantile(values, 0), median: median(values), max: quantile(values, 1) };
}

export function median(values: readonly number[]): number {
  return quantile(values, 0.5);
}

/** Returns the pairwise ratios of two series, so that each value is compared with the baseline from the same round. */
export function ratios(values: readonly number[], baseline: readonly number[]): readonly number[] {
  return values.map((value, index) => value / (baseline[index] ?? Number.NaN));
}

function quantile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((left, right) => left - right);
  const place = (sorted.length - 1) * share;
  const [low, high] = [sorted[Math.floor(place)], sorted[Math.ceil(place)]];
  if (low === undefined || high === undefined) throw new Error("no measurements to summarize");
  return (low + high) / 2;
}
