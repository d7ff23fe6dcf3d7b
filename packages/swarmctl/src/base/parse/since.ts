import type { Duration, Timestamp } from "@swarmkit/proto/types";
import { accept, type Parsed, parseDurationWithDays, refuse } from "@swarmkit/spec/parse";

/** An absolute time, or a duration before now. */
export type Since =
  | {
      readonly kind: "at";
      readonly timestamp: Timestamp;
      /** Set for a local time that differs from UTC: how far it is ahead. */
      readonly offsetMs?: number;
    }
  | { readonly kind: "ago"; readonly duration: Duration };

const remedy = "use a duration such as 10m or 7d, or a time such as 2026-01-02T15:04:05Z";

/** Accepts a duration, which may start with days, a date with an optional time and zone, or a Unix timestamp. */
export function parseSince(text: string): Parsed<Since> {
  const duration = parseDurationWithDays(text);
  if (duration.ok) return accept({ kind: "ago", duration: duration.value });
  const seconds = /^([0-9]{1,11})(?:\.([0-9]{1,9}))?$/.exec(text);
  if (seconds !== null) return accept(at(Number(seconds[1]), seconds[2]));
  const date =
    /^([0-9]{4}-[0-9]{2}-[0-9]{2})(?:T([0-9]{2}:[0-9]{2}(?::[0-9]{2})?)(?:\.([0-9]{1,9}))?)?(Z|[-+][0-9]{2}:[0-9]{2})?$/.exec(
      text,
    );
  if (date === null) return refuse("it is neither a duration nor a time", remedy);
  const [, day, time = "00:00", fraction, zone = ""] = date;
  // Without a zone, the time is local.
  const moment = Date.parse(`${day}T${time}${zone}`) / 1000;
  // Date.parse turns February 30 into a day in March.
  if (Number.isNaN(moment) || new Date(`${day}T00:00Z`).toJSON().slice(0, 10) !== day)
    return refuse("it is not a valid time", remedy);
  const offsetMs = Date.parse(`${day}T${time}${zone || "Z"}`) - moment * 1000;
  return accept({ ...at(moment, fraction), ...(offsetMs !== 0 && { offsetMs }) });
}

/** Resolves the value to an absolute time. */
export function toTimestamp(since: Since, nowMs: number): Timestamp {
  if (since.kind === "at") return since.timestamp;
  const { seconds, nanos } = since.duration;
  const atMs = nowMs - seconds * 1000 - nanos / 1e6;
  const wholeSeconds = Math.floor(atMs / 1000);
  return { seconds: wholeSeconds, nanos: Math.floor((atMs - wholeSeconds * 1000) * 1e6) };
}

function at(seconds: number, fraction = ""): Since {
  return { kind: "at", timestamp: { seconds, nanos: Number(fraction.padEnd(9, "0")) } };
}
