// Cron expressions, matched against local times. croner parses the fields and searches the calendar. Its rules for
// combining the day fields and for daylight saving time differ from cron's, so it is given neither choice. Without a
// callback, it sets no timer.
import { Cron } from "croner";
import { accept, type Parsed, refuse } from "../parse/parsed.ts";

/** Returns the first match after a local time. Local times are written as if they were UTC, in Unix milliseconds. */
export type Calendar = (afterLocal: number) => number | undefined;

const expressionLengthMax = 256;
const syntax =
  "use five fields (minute, hour, day of month, month, day of week), such as '30 2 * * *', or @hourly, @daily, @weekly or @monthly";
/** 2024-01-01. An expression has no year, so it matches after this time if it ever matches. */
export const referenceMs = 1_704_067_200_000;

const fieldNames = ["second", "minute", "hour", "day of month", "month", "day of week"];
const lastValues = [59, 59, 23, 31, 12, 6];

/** Returns the expression with single spaces and standard steps. Six fields start with the second. */
export function parseCronExpression(text: string): Parsed<string> {
  const fields = toFields(text);
  const misplaced = fields.findIndex(
    (field, index) => field.includes("?") && (field !== "?" || (index !== 3 && index !== 5)),
  );
  if (fields.length === 6 && misplaced !== -1) {
    return refuse(
      `the ${fieldNames[misplaced]} field contains ?, which can only replace a whole day field`,
      "use *, or remove the last field if it is a year, because six fields start with the second",
    );
  }
  const parsed = parseStoredExpression(text);
  if (!parsed.ok || search(parsed.value, needsBothDays(parsed.value))(referenceMs) !== undefined)
    return parsed;
  return refuse(
    "that date never occurs",
    "if a day field starts with *, a day must match both day fields, so write that field as a range",
  );
}

/** Also accepts the expressions that earlier releases have stored. */
export function parseStoredExpression(text: string): Parsed<string> {
  const expression = toStandardSteps(text.trim().split(/\s+/).join(" "));
  const mistake = findMistake(expression);
  if (mistake !== undefined) return mistake;
  try {
    if (search(expression, false)(referenceMs) !== undefined) return accept(expression);
    return refuse("that date never occurs", "check the day of the month against the month");
  } catch (error) {
    const why = (error instanceof Error ? error.message : "")
      .replace(/^CronPattern: (?:Syntax error, )?|\.$/g, "")
      .replace(/^configuration entry (\d)/, (_, index) => `the ${fieldNames[index]} field`);
    return refuse(why.charAt(0).toLowerCase() + why.slice(1), syntax);
  }
}

/** Rewrites the steps of Kubernetes and Quartz, such as `5/15`, to the form that cron and earlier releases accept. */
export function toStandardSteps(expression: string): string {
  const count = expression.match(/\S+/g)?.length;
  if (count !== 5 && count !== 6) return expression;
  let index = 5 - count;
  return expression.replace(/\S+/g, (field) => {
    index += 1;
    return field.replace(/(?<=^|,)(\d+|[a-z]{3})(?=\/)/gi, (first) => {
      // An asterisk would change how the day fields combine.
      if (index <= 2 && Number(first) === 0) return "*";
      // Sunday is also 7.
      return `${first}-${index === 5 && first === "7" ? 7 : lastValues[index]}`;
    });
  });
}

export function toCalendar(expression: string): Calendar {
  const isBoth = needsBothDays(expression);
  const calendar = search(expression, isBoth);
  // Earlier releases accepted day fields that never match together, and ran the job if either one matched.
  return isBoth && calendar(referenceMs) === undefined ? search(expression, false) : calendar;
}

/** Which of the fields name particular values instead of starting with a wildcard. */
export function findFixedFields(expression: string): Readonly<Record<"hour" | "minute", boolean>> {
  const [, minute = "", hour = ""] = toFields(expression);
  return {
    hour: !/^[*?]/.test(hour) && !/@hourly/i.test(expression),
    minute: !/^[*?]/.test(minute),
  };
}

/** An upper bound for the hours between two times of a schedule in UTC, other than one for leap days. */
export function estimateGapHours(expression: string): number {
  const [, , hour = "*", day = "*", month = "*", weekday = "*"] = toFields(expression);
  const isRare = /29|3[01]/.test(day) || /[#l]/i.test(weekday) || (day !== "*" && weekday !== "*");
  if (month !== "*" || isRare || /@(yearly|annually)/i.test(expression)) return 366 * 24;
  if (day !== "*" || /@monthly/i.test(expression)) return 31 * 24;
  if (weekday !== "*" || /@weekly/i.test(expression)) return 7 * 24;
  return hour !== "*" || /@(daily|midnight)/i.test(expression) ? 24 : 1;
}

/** cron looks only at the first character to tell whether a day field is restricted. */
function needsBothDays(expression: string): boolean {
  const [, , , day = "", , weekday = ""] = toFields(expression);
  return day.startsWith("*") || weekday.startsWith("*");
}

function search(expression: string, domAndDow: boolean): Calendar {
  const cron = new Cron(expression.trim(), { utcOffset: 0, domAndDow, mode: "5-or-6-parts" });
  // biome-ignore lint/style/noRestrictedGlobals: This converts a given time and does not read the clock.
  return (afterLocal) => cron.nextRun(new Date(afterLocal))?.getTime();
}

/** Starts with the second, even if the expression has five fields. */
function toFields(expression: string): readonly string[] {
  const fields = expression.trim().split(/\s+/);
  return fields.length === 5 ? ["0", ...fields] : fields;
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
