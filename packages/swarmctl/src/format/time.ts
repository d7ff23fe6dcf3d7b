import type { Timestamp } from "@swarmkit/proto/types";

export {
  formatAgo,
  formatPast,
  formatRelative,
  formatSpan,
  newestFirst,
  toMs,
} from "@swarmkit/spec/text";

/** Formats a UTC timestamp with nanoseconds: `2026-01-02T03:04:05.000000006Z`. */
export function formatTimestamp(timestamp: Timestamp | undefined): string {
  if (timestamp === undefined) return "";
  const date = new Date(timestamp.seconds * 1000);
  // The protocol allows years outside the range of Date.
  if (Number.isNaN(date.getTime())) return `${timestamp.seconds} s after 1970`;
  const nanos = String(timestamp.nanos).padStart(9, "0").replace(/0+$/, "");
  return date.toISOString().replace(/\.000Z$/, nanos === "" ? "Z" : `.${nanos}Z`);
}

export function formatSecond(timeMs: number): string {
  return formatTimestamp({ seconds: Math.floor(timeMs / 1000), nanos: 0 });
}
