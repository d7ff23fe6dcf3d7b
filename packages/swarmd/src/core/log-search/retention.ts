// Decides which archived logs a node deletes to stay within its budget.
import type { Millis } from "../lib/time.ts";

/** Bounds the archive's catalog in memory, and its inodes. */
export const segmentsMax = 10_000;

export interface RetainedSegment {
  /** Segments of the same service have the same owner. */
  readonly owner: string;
  readonly savedAtMs: Millis;
  /** The position within its task's log. */
  readonly number: number;
  readonly bytes: number;
}

/**
 * Returns the segments to delete. The service that uses the most loses its oldest segment first, so that a noisy
 * service or a crash loop does not displace the logs of the others.
 */
export function chooseEvicted<Segment extends RetainedSegment>(
  segments: readonly Segment[],
  bytesMax: number,
  countMax: number = segmentsMax,
): readonly Segment[] {
  const large = new Set(evict(segments, bytesMax, ({ bytes }) => bytes));
  const rest = segments.filter((segment) => !large.has(segment));
  return [...large, ...evict(rest, countMax, () => 1)];
}

function evict<Segment extends RetainedSegment>(
  segments: readonly Segment[],
  budget: number,
  costOf: (segment: Segment) => number,
): readonly Segment[] {
  let excess = segments.reduce((sum, segment) => sum + costOf(segment), 0) - budget;
  if (excess <= 0) return [];
  // A segment's depth is what its service uses for it and all newer segments.
  const used = new Map<string, number>();
  const ranked = segments
    .toSorted((left, right) => right.savedAtMs - left.savedAtMs || right.number - left.number)
    .map((segment) => {
      const depth = (used.get(segment.owner) ?? 0) + costOf(segment);
      used.set(segment.owner, depth);
      return { segment, depth };
    })
    .sort((left, right) => left.depth - right.depth);
  const evicted: Segment[] = [];
  for (const { segment } of ranked.reverse()) {
    if (excess <= 0) break;
    excess -= costOf(segment);
    evicted.push(segment);
  }
  return evicted;
}
