// Decides which unused objects `prune` removes, from the filters `label`, `label!` and `until`.
import type { Timestamp } from "@swarmkit/proto/types";
import { fromDuration } from "@swarmkit/spec";
import { parseDuration } from "@swarmkit/spec/parse";
import { type Filters, hasLabel } from "../../../core/docker-api/filters.ts";
import { type Outcome, refuse, succeed } from "../../../core/lib/outcome.ts";
import { fromTimestamp, type Millis } from "../../../core/lib/time.ts";

export interface PrunedObject {
  readonly labels: Readonly<Record<string, string>>;
  readonly createdAt: Timestamp | undefined;
}

export function readPruneRule(
  filters: Filters,
  now: Millis,
): Outcome<(object: PrunedObject) => boolean> {
  const [text, ...others] = filters.get("until") ?? [];
  if (others.length > 0) {
    return refuse("invalid-argument", "more than one until filter specified");
  }
  const until = text === undefined ? Infinity : readMoment(text, now);
  if (Number.isNaN(until)) {
    const example = "use a timestamp such as 2026-01-31T12:00:00Z or a duration such as 24h";
    return refuse("invalid-argument", `invalid filter until=${text}: ${example}`);
  }
  const [wanted = [], kept = []] = [filters.get("label"), filters.get("label!")];
  return succeed(
    ({ createdAt, labels }) =>
      (createdAt === undefined ? 0 : fromTimestamp(createdAt)) <= until &&
      wanted.every((label) => hasLabel(labels, label)) &&
      !(kept.length > 0 && kept.every((label) => hasLabel(labels, label))),
  );
}

/** Parses a Unix time, a duration before now, or a date. Returns NaN for anything else. */
function readMoment(text: string, now: Millis): Millis {
  if (/^\d{1,12}(\.\d+)?$/.test(text)) return Number(text) * 1000;
  const span = parseDuration(text);
  return span.ok ? now - fromDuration(span.value) : Date.parse(text);
}
