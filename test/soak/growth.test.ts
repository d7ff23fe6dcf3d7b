import { expect, test } from "vitest";
import { judgeGrowth } from "./growth.ts";

const allowance = 16;
const sample = (length: number, valueAt: (minute: number) => number) =>
  Array.from({ length }, (_, minute) => ({ minute: 300 + minute, value: valueAt(minute) }));
const garbage = (minute: number): number => (minute % 7) * 20;

test.each<[string, boolean, (minute: number) => number]>([
  ["garbage collection", false, garbage],
  ["a bounded store that fills", false, (minute) => Math.min(minute, 25) * 5],
  ["a rise within the allowance", false, (minute) => minute / 10],
  ["one step", false, (minute) => (minute > 60 ? 30 : 0)],
  ["an early drain", false, (minute) => (minute === 20 ? 0 : 100)],
  ["a slow leak under garbage", true, (minute) => garbage(minute) + minute / 3],
  ["a fast leak that begins late", true, (minute) => Math.max(0, minute - 70) * 3],
])("%s counts as growth: %s", (_, isGrowing, valueAt) => {
  expect(judgeGrowth(sample(120, valueAt), allowance)?.isGrowing).toBe(isGrowing);
});

test.each([0, 40])("a series of %i minutes gets no verdict", (minutes) => {
  expect(judgeGrowth(sample(minutes, garbage), allowance)).toBeUndefined();
});

test("a host that refills after a drain is not growing, unless it passes its initial level", () => {
  const refill = (step) =>
    Array.from({ length: 61 }, (_, minute) => ({
      minute,
      value: minute < 20 ? 85 : 50 + (minute - 20) * step,
    }));
  expect(judgeGrowth(refill(1.1), 24).isGrowing).toBe(false);
  expect(judgeGrowth(refill(3), 24).isGrowing).toBe(true);
});
