// Decides which archived logs a node deletes to stay within its budget.
import type { LogLimits } from "@swarmkit/proto/types";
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

/** Earlier limits that still protect the archived logs. */
export interface Grace extends Pick<LogLimits, "archiveBytesMax" | "retentionMs"> {
  readonly untilMs: Millis;
}

export interface Retention {
  readonly limits: LogLimits;
  readonly grace?: Grace | undefined;
}

/** The time that an operator has to notice that a restored snapshot has lowered the limits. */
const graceMs: Millis = 3 * 24 * 60 * 60_000;

/**
 * A change during a session is an operator's, and applies at once. One that the node finds when it connects may come from
 * a restored snapshot, so it deletes nothing yet.
 */
export function changeLimits(
  old: Retention,
  limits: LogLimits,
  isNewSession: boolean,
  now: Millis,
): Retention {
  if (isNewSession)
    return { limits, grace: { ...limitsInForce(old, now), untilMs: now + graceMs } };
  const { grace } = old;
  if (grace === undefined) return { limits };
  const keep = (key: "archiveBytesMax" | "retentionMs"): number =>
    limits[key] === old.limits[key] ? grace[key] : 0;
  return {
    limits,
    grace: { ...grace, archiveBytesMax: keep("archiveBytesMax"), retentionMs: keep("retentionMs") },
  };
}

/** Returns the limits by which logs are deleted, and when they change next. */
export function limitsInForce({ grace, limits }: Retention, now: Millis): Grace {
  const active = grace !== undefined && now < grace.untilMs ? grace : undefined;
  return {
    archiveBytesMax: Math.max(limits.archiveBytesMax, active?.archiveBytesMax ?? 0),
    retentionMs: Math.max(limits.retentionMs, active?.retentionMs ?? 0),
    untilMs: active?.untilMs ?? Infinity,
  };
}
