import type { Service } from "@swarmkit/proto/types";
import { isStopped } from "@swarmkit/spec";
import { readLabel } from "@swarmkit/spec/labels";
import { readPolicy } from "@swarmkit/spec/policies";
import { cronPolicy, cronZonePolicy, findNextRun, isCronJob } from "@swarmkit/spec/releases";
import { toPrintable } from "./printable.ts";
import { formatRelative } from "./time.ts";

/** Shows the time in the job's zone, so that a mistake in the expression is easy to see. */
export function describeNextRun({ spec }: Service, nowMs: number): string {
  const nextAt = findNextRun(spec, nowMs);
  if (nextAt === undefined || isStopped(spec)) return "";
  const zone = readPolicy(cronZonePolicy, spec);
  // The Swedish format is ISO 8601 with a space.
  const local = new Date(nextAt).toLocaleString("sv", { timeZone: zone });
  return `${toPrintable(spec.annotations.name)}: next run at ${local} ${zone} (${formatRelative(nextAt, nowMs)})`;
}

/** Warns about an expression or zone that was stored before it became invalid, or by another manager implementation. */
export function describeInvalidSchedule({ spec }: Service): readonly string[] {
  const { labels, name } = spec.annotations;
  return (isCronJob(spec) ? [cronPolicy, cronZonePolicy] : []).flatMap((policy) => {
    const text = readLabel(labels, policy.label) ?? policy.default;
    const parsed = policy.type.parse(text);
    if (parsed.ok) return [];
    const what = policy.type.parseStored?.(text).ok
      ? `${name} keeps its schedule, but --${policy.name} '${text}' is no longer accepted`
      : `${name} has an invalid --${policy.name} '${text}'`;
    return `${what}: ${parsed.why}; ${parsed.remedy}`;
  });
}
