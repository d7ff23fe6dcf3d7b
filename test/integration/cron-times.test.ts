// Compares the times of generated cron expressions with croniter, and with a model of Debian's cron that uses the
// system's time zone database. The model decides where croniter departs from crontab(5) and cron(8).
import { expect, test } from "vitest";
import { parseCronExpression } from "../../packages/spec/src/cron/expression.ts";
import { findNextTime } from "../../packages/spec/src/cron/schedule.ts";
import { findChange, findOffset } from "../../packages/spec/src/cron/time-zone.ts";
import { createPrng } from "../../packages/swarmd/src/core/lib/prng.ts";
import { runOrThrow, say } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";

const isPossible = hasProgramsFor("the comparison with croniter", [
  "/usr/lib/python3/dist-packages/croniter",
]);

const hour = 3600;
const day = 24 * hour;
/** The year is in the past, so that all versions of the time zone database agree. */
const yearStart = Date.parse("2024-01-01T00:00Z") / 1000;
/** Includes changes at midnight, of 30 minutes and of two hours, and a permanent one. */
const zones =
  `Africa/Cairo Africa/Casablanca America/Asuncion America/Havana America/New_York America/Nuuk
  America/Santiago America/St_Johns Antarctica/Troll Asia/Almaty Asia/Beirut Asia/Gaza Atlantic/Azores
  Australia/Lord_Howe Australia/Sydney Europe/Berlin Europe/Dublin Europe/London Pacific/Chatham`.split(
    /\s+/,
  );

const prng = createPrng(1);
const between = (low, high) => low + Math.floor(prng() * (high - low + 1));
const pick = (choices) => choices[between(0, choices.length - 1)];

function aField(low, high, names = []) {
  const name = (value) => (prng() < 0.3 && names[value - low]) || value;
  const anItem = () => {
    const first = between(low, high - 1);
    const range = `${name(first)}-${name(between(first + 1, high))}`;
    return pick([name(first), name(high), range, `${range}/${between(1, 5)}`]);
  };
  const step = between(2, Math.min(high, 30));
  return pick([`*/${step}`, anItem(), anItem(), `${anItem()},${anItem()}`]);
}

const orStar = (chance, field) => (prng() < chance ? "*" : field);
const aMinute = () =>
  pick([aField(0, 59), between(0, 59), 0, `${between(0, 20)}/${between(10, 30)}`]);
const aDate = (chance) =>
  [
    orStar(chance, aField(1, 31)),
    orStar(0.8, aField(1, 12, "jan feb mar apr may jun jul aug sep oct nov dec".split(" "))),
    orStar(chance, aField(0, 7, "SUN MON TUE WED THU FRI SAT".split(" "))),
  ].join(" ");

function listChanges(zone) {
  const days = Array.from({ length: 366 }, (_, index) => (yearStart + index * day) * 1000);
  return days.flatMap((ms) => findChange(zone, ms, ms + day * 1000) ?? []).map((ms) => ms / 1000);
}

function listTimes(expression, zone, start, end) {
  const times = [];
  for (let time = start; ; times.push(time)) {
    time = (findNextTime({ expression, zone }, time * 1000) ?? Infinity) / 1000;
    if (time > end) return times;
  }
}

/** Each case is an expression, a zone and a period. Returns the cases in which croniter differs. */
async function compare(generated) {
  const cases = generated.flatMap(([text, ...rest]) => {
    const parsed = parseCronExpression(text);
    if (!parsed.ok) expect(parsed.why, text).toBe("that date never occurs");
    return parsed.ok ? [[parsed.value, ...rest]] : [];
  });
  const { stdout } = await runOrThrow("/usr/bin/python3", ["test/lib/compare/cron-times.py"], {
    input: JSON.stringify(cases),
    timeoutMs: 500_000,
  });
  const answers = JSON.parse(stdout);
  const results = cases.map((one, index) => ({ one, own: listTimes(...one), ...answers[index] }));
  const wrong = results.filter(({ own, model }) => own.join() !== model.join());
  expect(wrong.map(({ one }) => one.join(" "))).toEqual([]);
  const count = results.flatMap(({ own }) => own).length;
  expect(count).toBeGreaterThan(generated.length);
  say(`compared ${count} times of ${cases.length} expressions`);
  return results.filter(({ own, croniter }) => own.join() !== croniter.join());
}

/** Names the rule of crontab(5) that croniter does not follow for these day fields, if there is one. */
function findDayRule(expression) {
  const [, , days, , weekdays] = expression.split(" ");
  if (days === "*" || weekdays === "*") return undefined;
  if (days.startsWith("*") || weekdays.startsWith("*")) return "a day field starts with *";
  const count = (fields) =>
    listTimes(`0 0 ${fields}`, "UTC", yearStart - 1, yearStart + 30 * day).length;
  const isFull = count(`${days} * *`) === 31 || count(`* * ${weekdays}`) === 31;
  return isFull ? "a day field that lists every day is restricted" : undefined;
}

function sayKinds(kinds) {
  for (const [kind, all] of Map.groupBy(kinds, String))
    say(`croniter differs in ${all.length}: ${kind}`);
}

test.runIf(isPossible)("days match as in cron", async () => {
  const cases = Array.from({ length: 600 }, (_, index) => {
    const start = yearStart + Math.floor(index / 100) * 55 * day;
    return [`${between(0, 59)} ${between(0, 23)} ${aDate(0.3)}`, "UTC", start, start + 35 * day];
  });
  const expressions = (await compare(cases)).map(({ one }) => one[0]);
  sayKinds(expressions.map(findDayRule));
  expect(expressions.filter((expression) => findDayRule(expression) === undefined)).toEqual([]);
});

test.runIf(isPossible)("times match as in cron when the clocks change", async () => {
  const cases = zones.flatMap((zone) =>
    listChanges(zone).flatMap((change) =>
      Array.from({ length: 25 }, () => {
        const hours = pick(["*", aField(0, 23), aField(0, 4), between(0, 3), 23]);
        return [`${aMinute()} ${hours} ${aDate(0.9)}`, zone, change - 3 * hour, change + 3 * hour];
      }),
    ),
  );
  const kinds = (await compare(cases)).map(({ one: [expression, zone, start, end] }) => {
    const job = /^(?:\S+ )?\*/.test(expression) ? "a wildcard" : "a fixed time";
    const isForward = findOffset(zone, end * 1000) > findOffset(zone, start * 1000);
    return `${job} when the clocks go ${isForward ? "forward" : "back"}`;
  });
  sayKinds(kinds);
});
