// Finds the times of a schedule, in Unix milliseconds, with the rules of Debian's cron(8) for daylight saving time.
import { findFixedFields, toCalendar } from "./expression.ts";
import { findChange, findOffset } from "./time-zone.ts";

export interface Schedule {
  readonly expression: string;
  readonly zone: string;
}

/** No zone changes its clocks twice in a day, or by more than a day. */
const dayMs = 86_400_000;
/** The rarest date, February 29 on a given weekday, recurs within 40 years. */
const searchMsMax = 41 * 365 * dayMs;

/**
 * Returns the first matching time after `afterMs`. If a change of the clocks skips a fixed time, it matches at the
 * moment of the change, and if the change repeats it, it matches once. A wildcard follows the clocks. Unlike cron, a
 * wildcard within a fixed hour also matches when that hour is skipped, because the job would otherwise miss a day.
 */
export function findNextTime({ expression, zone }: Schedule, afterMs: number): number | undefined {
  const calendar = toCalendar(expression);
  const fixed = findFixedFields(expression);
  let from = Math.floor(afterMs);
  while (from < afterMs + searchMsMax) {
    // `from` itself is excluded, and may be the last moment before a change.
    const offset = findOffset(zone, from + 1);
    const latest = fixed.hour ? findLatestLocal(zone, from) : from + offset;
    const local = calendar(fixed.minute ? latest : Math.min(latest, from + offset));
    if (local === undefined) return undefined;
    const time = local - offset;
    // The clocks have just skipped it.
    if (time <= from) return from + 1;
    const change = findChange(zone, from + 1, Math.min(time, from + dayMs));
    if (change !== undefined) from = change - 1;
    else if (time <= from + dayMs) return time;
    else from = time - dayMs;
  }
  return undefined;
}

/** Returns the latest local time that the clocks have shown, which is ahead of them after they were set back. */
function findLatestLocal(zone: string, timeMs: number): number {
  const beforeChange = (findChange(zone, timeMs - dayMs, timeMs) ?? timeMs) - 1;
  return Math.max(...[beforeChange, timeMs].map((time) => time + findOffset(zone, time)));
}

/** Returns the latest matching time up to `untilMs`, in logarithmic time. `firstMs` must be a matching time. */
export function findLatestTime(schedule: Schedule, firstMs: number, untilMs: number): number {
  let [latest, ceiling] = [firstMs, untilMs];
  // The first probe usually shows that there is no later time.
  for (let probe = latest; latest < ceiling; probe = Math.floor((latest + ceiling) / 2)) {
    const next = findNextTime(schedule, probe);
    if (next !== undefined && next <= ceiling) latest = next;
    else ceiling = probe;
  }
  return latest;
}
