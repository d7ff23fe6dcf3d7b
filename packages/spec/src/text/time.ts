import type { Meta, Timestamp } from "@swarmkit/proto/types";

const secondMs = 1000;
const minuteMs = 60 * secondMs;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** Units from largest to smallest. Months and years are approximate. */
const units: readonly (readonly [string, number])[] = [
  ["year", 365 * dayMs],
  ["month", 30 * dayMs],
  ["week", 7 * dayMs],
  ["day", dayMs],
  ["hour", hourMs],
  ["minute", minuteMs],
  ["second", secondMs],
];

/** Formats a relative time such as "3 minutes ago". Empty if there is no timestamp. */
export function formatAgo(timestamp: Timestamp | undefined, nowMs: number): string {
  if (timestamp === undefined) return "";
  const agoMs = nowMs - toMs(timestamp);
  const words = formatSpan(Math.abs(agoMs));
  if (words === "") return "now";
  return agoMs > 0 ? `${words} ago` : `${words} from now`;
}

/** Like `formatAgo`, for a sentence in the past tense. */
export function formatPast(timestamp: Timestamp | undefined, nowMs: number): string {
  return formatAgo(timestamp, nowMs).replace(/^now$/, "just now");
}

/** Formats a time in Unix milliseconds as "in 3 minutes" or "3 minutes ago". Empty for 0. */
export function formatRelative(timeMs: number, nowMs: number): string {
  if (timeMs === 0) return "";
  const span = formatSpan(Math.abs(timeMs - nowMs));
  if (span === "") return "now";
  return timeMs > nowMs ? `in ${span}` : `${span} ago`;
}

/** Formats a duration such as "3 minutes". Empty for less than a second. */
export function formatSpan(spanMs: number): string {
  const [name, unitMs] = units.find(([, lengthMs]) => spanMs >= lengthMs) ?? [];
  if (unitMs === undefined) return "";
  const count = Math.floor(spanMs / unitMs);
  return `${count} ${name}${count === 1 ? "" : "s"}`;
}

/** Returns Unix milliseconds, or 0 if there is no timestamp. */
export function toMs(timestamp: Timestamp | undefined): number {
  if (timestamp === undefined) return 0;
  return timestamp.seconds * 1000 + timestamp.nanos / 1_000_000;
}

/** Orders objects by their creation time. */
export function newestFirst(left: { readonly meta: Meta }, right: { readonly meta: Meta }): number {
  return toMs(right.meta.createdAt) - toMs(left.meta.createdAt);
}
