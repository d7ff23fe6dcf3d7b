import type { Service } from "@swarmkit/proto/types";
import { readPolicy } from "@swarmkit/spec/policies";
import { cronPolicy, cronZonePolicy, findNextTime } from "@swarmkit/spec/releases";
import { toPrintable } from "./printable.ts";
import { formatRelative } from "./time.ts";

/** Shows the time in the job's zone, so that a mistake in the expression is easy to see. */
export function describeNextRun({ spec }: Service, nowMs: number): string {
  const [expression, zone] = [readPolicy(cronPolicy, spec), readPolicy(cronZonePolicy, spec)];
  const nextAt =
    expression === cronPolicy.default ? undefined : findNextTime({ expression, zone }, nowMs);
  if (nextAt === undefined) return "";
  // The Swedish format is ISO 8601 with a space.
  const local = new Date(nextAt).toLocaleString("sv", { timeZone: zone });
  return `${toPrintable(spec.annotations.name)}: next run at ${local} ${zone} (${formatRelative(nextAt, nowMs)})\n`;
}
