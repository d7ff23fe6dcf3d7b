import { estimateGapHours, findNextTime } from "@swarmkit/spec/releases";
import { expect, test } from "vitest";
import { createPrng } from "../lib/prng.ts";
import { describeRuleLimit, isRepetition, selectExpired, selectNewest } from "./retention.ts";

const hour = 3_600_000;
const start = Date.parse("2027-01-04T00:00Z");
const schedules = { 6: "0 */6 * * *", 24: "0 0 * * *", 168: "0 0 * * 1" };
const retentions = ["last=1", "last=9", "daily=7", "last=2,weekly=3", "hourly=5,monthly=2"];

function aBackup(hours, parts = {}) {
  const head = { id: `${parts.service ?? "db"}${hours}`, service: "db", lineage: "", files: [] };
  return { ...head, timeMs: start + hours * hour, rule: "0 0 * * *|last=1", ...parts };
}

function expire(complete, { incomplete = [], ...request } = {}) {
  const defaults = { lineage: "", now: Infinity, protectedIds: [] };
  return selectExpired({ complete, incomplete }, { ...defaults, ...request }).map(({ id }) => id);
}

/** Returns the hour at which each backup was saved and the one at which it expired. */
function live(stepAt) {
  const lives = new Map();
  let complete = [];
  for (let hours = 0; hours < 60 * 24; hours += 3) {
    const { every, keep, isManual } = stepAt(hours);
    const isUnscheduled = hours % every !== 0;
    if (isUnscheduled && !isManual) continue;
    complete.push(aBackup(hours, { rule: `${schedules[every]}|${keep}`, isUnscheduled }));
    lives.set(hours, Infinity);
    const expired = expire(complete);
    for (const id of expired) lives.set(Number(id.slice(2)), hours);
    complete = complete.filter(({ id }) => !expired.includes(id));
  }
  return lives;
}

test.each([1, 2, 3, 4, 5, 6, 7, 8])("no later rule or backup shortens a life (seed %i)", (seed) => {
  const prng = createPrng(seed);
  const pick = (items) => items[Math.floor(prng() * items.length)];
  const aRule = () => ({ every: pick([6, 24, 168]), keep: pick(retentions) });
  const first = aRule();
  const changeAt = 500 + prng() * 200;
  let rule = first;
  const disturbed = live((hours) => {
    if (hours < changeAt) return first;
    if (prng() < 0.02) rule = pick([first, aRule(), aRule()]);
    return { ...rule, isManual: prng() < 0.2 };
  });
  // The undisturbed service notices an expiry only at its next backup.
  for (const [savedAt, endsAt] of live(() => first))
    if (savedAt < changeAt)
      expect(disturbed.get(savedAt)).toBeGreaterThanOrEqual(
        Math.min(endsAt, 60 * 24) - first.every,
      );
  const times = [...disturbed.keys()];
  for (const [index, savedAt] of times.slice(0, -1).entries())
    expect(disturbed.get(savedAt)).toBeGreaterThan(times[index + 1] + 48);
});

test("an earlier rule ends, and so does an unscheduled backup", () => {
  const lives = live((hours) => ({
    every: 24,
    keep: hours < 240 ? "daily=7" : "last=1",
    isManual: hours === 3,
  }));
  expect([3, 216, 240].map((hours) => lives.get(hours) / 24)).toEqual([15, 19, 14]);
});

test("only the lineage's past and unprotected backups with a known rule expire", () => {
  const complete = [
    aBackup(0, { rule: "" }),
    aBackup(1),
    aBackup(2, { lineage: "other" }),
    ...[3, 4, 100, 900].map((it) => aBackup(it)),
  ];
  const incomplete = [aBackup(5), aBackup(901)];
  expect(expire(complete, { incomplete, now: start + 100 * hour, protectedIds: ["db3"] })).toEqual([
    "db1",
    "db5",
  ]);
});

test("keeps the last backup of a file that later backups lack", () => {
  const complete = ["ab", "ab", "a", "a", "c", "c", "c"].map((paths, at) =>
    aBackup(at * 100, { files: [...paths].map((path) => ({ path })) }),
  );
  expect(expire(complete)).toEqual(["db0", "db200", "db400"]);
});

test("keeps the swarm's backups around a removed service's", () => {
  const states = [0, 1, 3, 4, 5, 100].map((hours) => aBackup(hours, { service: "@swarm" }));
  expect(expire(states.toSpliced(2, 0, aBackup(2)))).toEqual(["@swarm0", "@swarm4"]);
});

test("without a schedule, a deployer's backups displace only each other", () => {
  const manual = (hours, rule) => aBackup(hours, { rule, isUnscheduled: true });
  const complete = [
    ...[0, 700].map((it) => manual(it, "|last=2")),
    ...[701, 702, 703, 1100].map((it) => manual(it, "|last=2|deployer")),
  ];
  expect(expire(complete)).toEqual(["db701"]);
});

test.each([
  "* * * * *",
  "@hourly",
  "@daily",
  "@weekly",
  "@monthly",
  "@yearly",
  "0 9-17 * * 1-5",
  "0 0 31 * *",
  "0 0 */9 * *",
  "0 0 1 3,4 *",
])("no gap of %s exceeds its estimate", (expression) => {
  for (let count = 0, time = start; count < 60; count += 1) {
    const next = findNextTime({ expression, zone: "UTC" }, time);
    expect(next - time).toBeLessThanOrEqual(estimateGapHours(expression) * hour);
    time = next;
  }
});

test("each time of a schedule has one scheduled backup", () => {
  const catalog = { complete: [aBackup(24)] };
  expect([0, 24, 47, 48].map((it) => isRepetition(catalog, aBackup(it)))).toEqual([
    false,
    true,
    true,
    false,
  ]);
});

test.each([31, 32, 33, 34])("with %i rules, backups either expire or cause a warning", (count) => {
  const backups = Array.from({ length: count }, (_, day) =>
    aBackup(24 * day, { rule: `0 0 * * *|last=${1 + (day % 2)}` }),
  );
  const warning = describeRuleLimit({ complete: backups.slice(0, -1) }, backups.at(-1));
  expect(warning === "").toBe(expire(backups).length > 0);
});

test("a year is represented by its last backup", () => {
  const times = [
    "2025-12-31T23:59Z",
    "2026-01-01T00:00Z",
    "2026-12-31T23:59Z",
    "2027-01-01T00:00Z",
  ];
  const backups = times.map((id) => ({ id, timeMs: Date.parse(id) }));
  expect(selectNewest(backups, "yearly")).toEqual([backups[3], backups[2], backups[0]]);
});
