import { expect, test } from "vitest";
import { Overload } from "./session-table.ts";

test("an overloaded manager lengthens the heartbeat period, and shortens it on recovery", () => {
  const overload = new Overload();
  const periods = (isLate: boolean, fromS: number, toS: number): readonly number[] => {
    const seen = new Set<number>();
    for (let second = fromS; second < toS; second += 1) {
      overload.note(isLate, second * 1000);
      seen.add(overload.stretch(5000));
    }
    return [...seen];
  };
  expect(periods(false, 0, 60)).toEqual([5000]);
  expect(periods(true, 60, 90)).toEqual([10_000, 20_000, 40_000]);
  expect(periods(true, 90, 100)).toEqual([60_000]);
  expect(periods(false, 100, 400)).toEqual([60_000, 40_000, 20_000, 10_000, 5000]);
});

test("an already long heartbeat period is unchanged", () => {
  const overload = new Overload();
  overload.note(true, 0);
  expect(overload.stretch(90_000)).toBe(90_000);
});
