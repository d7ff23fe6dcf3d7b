import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseCronExpression } from "./expression.ts";
import { findLatestTime, findNextTime } from "./schedule.ts";
import { parseTimeZone } from "./time-zone.ts";

function listTimes(expression: string, zone: string, after: string, count: number): string[] {
  let time = Date.parse(after);
  return Array.from({ length: count }, () => {
    time = findNextTime({ expression, zone }, time) ?? Number.NaN;
    return new Date(time).toISOString().slice(5, 16);
  });
}

test.each([
  [
    "Europe/Berlin",
    "30 2 * * *",
    "2027-03-27T00:00Z",
    ["03-27T01:30", "03-28T01:00", "03-29T00:30"],
  ],
  [
    "America/New_York",
    "30 2 * * *",
    "2027-03-13T00:00Z",
    ["03-13T07:30", "03-14T07:00", "03-15T06:30"],
  ],
  [
    "America/Santiago",
    "0 0 * * *",
    "2027-09-04T00:00Z",
    ["09-04T04:00", "09-05T04:00", "09-06T03:00"],
  ],
])("a time that %s skips in spring runs once, at the change", (zone, expression, after, times) => {
  expect(listTimes(expression, zone, after, 3)).toEqual(times);
});

test.each([
  [
    "Europe/Berlin",
    "30 2 * * *",
    "2027-10-30T00:00Z",
    ["10-30T00:30", "10-31T00:30", "11-01T01:30"],
  ],
  [
    "America/New_York",
    "30 1 * * *",
    "2027-11-06T00:00Z",
    ["11-06T05:30", "11-07T05:30", "11-08T06:30"],
  ],
])("a time that %s repeats in the fall runs once", (zone, expression, after, times) => {
  expect(listTimes(expression, zone, after, 3)).toEqual(times);
});

test("recomputing within the repeated hour, as a new leader would, causes no second run", () => {
  expect(listTimes("30 2 * * *", "Europe/Berlin", "2027-10-31T01:10Z", 1)).toEqual(["11-01T01:30"]);
});

test("an hourly job keeps its interval through both DST changes", () => {
  const hourly = (after: string) => listTimes("0 * * * *", "Europe/Berlin", after, 3);
  expect(hourly("2027-10-30T23:30Z")).toEqual(["10-31T00:00", "10-31T01:00", "10-31T02:00"]);
  expect(hourly("2027-03-27T23:30Z")).toEqual(["03-28T00:00", "03-28T01:00", "03-28T02:00"]);
});

test.each([
  ["0 0 30 2 *", "that date never occurs"],
  ["0 0 31 4,6 *", "that date never occurs"],
  ["61 * * * *", "invalid value for minute: 61"],
  ["0 22-2 * * *", "from value is larger than to value"],
  ["0 12 * * ? *", "the month field contains ?"],
  ["0 18 ? * MON-FRI *", "the hour field contains ?"],
  ["? * * * *", "the minute field contains ?"],
  ["0 0 ?/2 * *", "the day of month field contains ?"],
  ["0 0 30 2 */2", "that date never occurs"],
  ["0 noon * * *", "the hour field (noon) contains illegal characters"],
  ["/15 * * * *", "missing prefix"],
  ["* * * *", "it has 4 fields"],
  ["0 0 0 * * * 2030", "it has 7 fields"],
  ["2030-01-01T00:00:00", "it is a time, not a cron expression"],
  ["@every 1h", "@every is not supported"],
  ["@reboot", "@reboot is not supported"],
  ["CRON_TZ=Asia/Tokyo 0 3 * * *", "it contains a time zone"],
  ["1,".repeat(200), "longer than 256 characters"],
])("%s is refused with the cause", (text, why) => {
  expect(parseCronExpression(text)).toMatchObject({ ok: false, why: expect.stringContaining(why) });
});

test("accepts any white space, names, seconds and leap days", () => {
  expect(parseCronExpression(" 30\t2  * * MON-fri\r\n")).toEqual({
    ok: true,
    value: "30 2 * * MON-fri",
  });
  for (const text of ["@Daily", "*/10 * * * * *", "0 0 29 2 *"])
    expect(parseCronExpression(text).ok).toBe(true);
});

test.each([
  ["0/15 * * * *", "*/15 * * * *"],
  ["0 0/5 * * * ?", "0 */5 * * * ?"],
  ["5/20 1,12/4 1/10 feb/3 0/2", "5-59/20 1,12-23/4 1-31/10 feb-12/3 0-6/2"],
  ["10-40/15 * * JAN-JUN/2 7/2", "10-40/15 * * JAN-JUN/2 7-7/2"],
])("%s is accepted as %s", (text, value) => {
  expect(parseCronExpression(text)).toEqual({ ok: true, value });
});

test.each([
  ["0 0 1-7 * */7", "01-03 02-07 03-07"],
  ["0 0 */2 * 1", "01-11 01-25 02-01"],
  ["0 0 1-31/2 * 1", "01-03 01-04 01-05"],
  ["0 0 1,15 * 5", "01-08 01-15 01-22"],
  ["0 0 0 ? * 5L", "01-29 02-26 03-26"],
  ["0 0 0 L * ?", "01-31 02-28 03-31"],
])("the day fields of %s match %s", (expression, days) => {
  const times = listTimes(expression, "UTC", "2027-01-01T00:00Z", 3);
  expect(times.map((time) => time.slice(0, 5)).join(" ")).toBe(days);
});

test.each([
  ["0,20 2 * * *", "Europe/Berlin", "03-27T12:00", "03-28T01:00 03-29T00:00 03-29T00:20"],
  ["0-40/20 2 * * *", "Europe/Berlin", "03-27T12:00", "03-28T01:00 03-29T00:00 03-29T00:20"],
  ["30 1-3 * * *", "Europe/Berlin", "03-27T12:00", "03-28T00:30 03-28T01:00 03-28T01:30"],
  ["*/20 2 * * *", "Europe/Berlin", "03-27T12:00", "03-28T01:00 03-29T00:00 03-29T00:20"],
  ["0,30 2 * * *", "Europe/Berlin", "10-30T12:00", "10-31T00:00 10-31T00:30 11-01T01:00"],
  ["*/30 2 31 10 *", "Europe/Berlin", "10-31T00:10", "10-31T00:30 10-31T01:00 10-31T01:30"],
  ["@hourly", "Europe/Berlin", "10-30T23:30", "10-31T00:00 10-31T01:00 10-31T02:00"],
  ["30 23 * * 6", "America/Nuuk", "03-21T00:00", "03-21T01:30 03-28T01:00 04-04T00:30"],
  ["15 2 * * *", "Australia/Lord_Howe", "10-01T00:00", "10-01T15:45 10-02T15:30 10-03T15:15"],
])("%s in %s follows cron's rules after %s", (expression, zone, after, times) => {
  expect(listTimes(expression, zone, `2027-${after}Z`, 3).join(" ")).toBe(times);
});

test("an ambiguous abbreviation is refused", () => {
  for (const zone of ["BST", "ist", "CST", "AST", "PST", "EST", "MST", "ART"])
    expect(parseTimeZone(zone)).toMatchObject({ why: "it is an ambiguous abbreviation" });
  for (const zone of ["GMT", "CET", "EST5EDT", "Japan", "+05:30"])
    expect(parseTimeZone(zone).ok).toBe(true);
});

test("an unknown zone is refused", () => {
  expect(
    ["Europe/Berlin", "utc", "Berlin", "Local", ""].map((zone) => parseTimeZone(zone).ok),
  ).toEqual([true, true, false, false, false]);
});

test("arbitrary text is rejected, or has a next run time", async () => {
  const part = fc.constantFrom(
    ..."* */2 */0 0 1 5 31 60 1-5 5-1 1,2 L W 1#2 ? MON feb - , / # + é".split(" "),
  );
  const field = fc.array(part, { minLength: 1, maxLength: 2 }).map((parts) => parts.join(""));
  const text = fc.oneof(
    fc.string(),
    fc
      .array(fc.oneof(part, fc.constant("*"), fc.constant("*"), field), {
        minLength: 5,
        maxLength: 6,
      })
      .map((all) => all.join(" ")),
  );
  const afterMs = Date.parse("2027-06-01T12:00Z");
  const property = fc.property(text, (given) => {
    const parsed = parseCronExpression(given);
    if (parsed.ok)
      expect(
        findNextTime({ expression: parsed.value, zone: "Asia/Tokyo" }, afterMs),
      ).toBeGreaterThan(afterMs);
    else expect(parsed.why).not.toBe("");
  });
  await fc.assert(property, { seed: 41, numRuns: 500 });
});

test("the latest missed run time matches a brute-force search", async () => {
  const expression = fc.constantFrom("*/20 * * * *", "30 2 * * *", "*/15 2 * * *", "0 9 * * 1-5");
  const start = fc.constantFrom("2027-03-27T20:00Z", "2027-10-30T20:00Z");
  const property = fc.property(expression, start, fc.nat(12 * 3_600_000), (text, from, spanMs) => {
    const schedule = { expression: text, zone: "Europe/Berlin" };
    const first = findNextTime(schedule, Date.parse(from)) ?? 0;
    let latest = first;
    for (let next = first; next <= first + spanMs; next = findNextTime(schedule, next) ?? Infinity)
      latest = next;
    expect(findLatestTime(schedule, first, first + spanMs)).toBe(latest);
  });
  await fc.assert(property, { seed: 41, numRuns: 30 });
});
