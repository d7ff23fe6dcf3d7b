// Cron expressions, evaluated in Unix milliseconds. Without a callback, croner sets no timer.
import { Cron } from "croner";
import { accept, type Parsed, refuse } from "../words/parsed.ts";

export interface Schedule {
  readonly expression: string;
  readonly zone: string;
}

const expressionLengthMax = 256;
const syntax =
  "use five fields (minute, hour, day of month, month, day of week), such as '30 2 * * *', or @hourly, @daily, @weekly or @monthly";
/** 2024-01-01. An expression has no year, so it matches after this time if it ever matches. */
const referenceMs = 1_704_067_200_000;

/** Returns the expression with single spaces. Six fields start with the second. */
export function parseCronExpression(text: string): Parsed<string> {
  const expression = text.trim().split(/\s+/).join(" ");
  const mistake = findMistake(expression);
  if (mistake !== undefined) return mistake;
  try {
    if (findNextTime({ expression, zone: "UTC" }, referenceMs) !== undefined) {
      return accept(expression);
    }
    return refuse("that date never occurs", "check the day of the month against the month");
  } catch (error) {
    const message = error instanceof Error ? error.message : "";
    const why = message.replace(/^CronPattern: (?:Syntax error, )?|\.$/g, "");
    return refuse(why.charAt(0).toLowerCase() + why.slice(1), syntax);
  }
}

/** Covers what croner would misread or explain poorly. It takes text with a colon as a date, for example. */
function findMistake(expression: string): Parsed<never> | undefined {
  if (expression.length > expressionLengthMax) {
    return refuse(`it is longer than ${expressionLengthMax} characters`, syntax);
  }
  if (/^(?:CRON_)?TZ=/i.test(expression)) {
    return refuse("it contains a time zone", "set the zone with --cron-zone");
  }
  if (expression.includes(":")) return refuse("it is a time, not a cron expression", syntax);
  if (expression.startsWith("@")) {
    const isKnown = /^@(?:hourly|daily|midnight|weekly|monthly|yearly|annually)$/i.test(expression);
    return isKnown ? undefined : refuse(`${expression.split(" ")[0]} is not supported`, syntax);
  }
  const count = expression.split(" ").length;
  if (count === 5 || count === 6) return undefined;
  return refuse(`it has ${count} ${count === 1 ? "field" : "fields"}`, syntax);
}

export function parseTimeZone(text: string): Parsed<string> {
  try {
    if (/^[\w+:/-]{1,64}$/.test(text)) {
      findNextTime({ expression: "0 0 * * *", zone: text }, referenceMs);
      return accept(text);
    }
  } catch {
    // croner has no other way to check a zone.
  }
  return refuse("it is not a known time zone", "use an IANA name, such as Europe/Berlin or UTC");
}

/**
 * Returns the first matching time after `afterMs`. A local time that daylight saving time skips matches at the moment
 * of the change, and one that it repeats matches once.
 */
export function findNextTime({ expression, zone }: Schedule, afterMs: number): number | undefined {
  const cron = new Cron(expression.trim(), { timezone: zone, mode: "5-or-6-parts" });
  // biome-ignore lint/style/noRestrictedGlobals: This converts a given time and does not read the clock.
  return cron.nextRun(new Date(afterMs))?.getTime();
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
