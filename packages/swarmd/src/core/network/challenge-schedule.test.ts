import { expect, test } from "vitest";
import { ChallengeSchedule } from "./challenge-schedule.ts";

/** Returns the times at which each peer was challenged. */
function follow(schedule: ChallengeSchedule, from: number, to: number) {
  const times = new Map<string, number[]>();
  for (let now = from; now < to; now = schedule.nextDeadline(now) ?? to) {
    for (const key of schedule.takeDue(now)) times.set(key, [...(times.get(key) ?? []), now]);
  }
  return times;
}

test("a new peer is challenged at once and often, and a known one every five seconds", () => {
  const schedule = new ChallengeSchedule();
  schedule.setPeers(["old", "gone"], 0);
  follow(schedule, 0, 60_000);
  schedule.setPeers(["old", "new"], 60_000);
  const times = follow(schedule, 60_000, 70_000);
  expect([...times.keys()].sort()).toEqual(["new", "old"]);
  expect(times.get("new")?.slice(0, 3)).toEqual([60_000, 60_100, 60_200]);
  expect(times.get("old")).toHaveLength(2);
});

test("the challenges of known peers fall into the rounds of path probes, and are never late", () => {
  const schedule = new ChallengeSchedule(123);
  schedule.setPeers(["peer"], 1000);
  const times = follow(schedule, 1000, 120_000).get("peer") ?? [];
  const gaps = times.slice(1).map((ms, index) => ms - (times[index] ?? 0));
  expect(Math.max(...gaps)).toBe(5000);
  expect(new Set(times.filter((ms) => ms > 30_000).map((ms) => ms % 500))).toEqual(new Set([123]));
});

test("a large swarm keeps to the rate, and renews every address long before it expires", () => {
  const schedule = new ChallengeSchedule();
  schedule.setPeers(
    Array.from({ length: 4700 }, (_, index) => String(index)),
    0,
  );
  follow(schedule, 3_600_000, 3_610_000);
  const times = follow(schedule, 3_610_000, 4_210_000);
  expect(times.size).toBe(4700);
  expect([...times.values()].flat().length / 600).toBeLessThan(25);
});

test("without peers there is no deadline", () => {
  expect(new ChallengeSchedule().nextDeadline(0)).toBeUndefined();
});
