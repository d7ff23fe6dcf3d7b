import { beforeEach, expect, test } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { DeadlineTimer } from "./deadline-timer.ts";

let clock: ManualClock;
let deadlineMs: number | undefined;
/** When the machine was called. */
let ticks: number[];
let timer: DeadlineTimer;
beforeEach(() => {
  clock = new ManualClock();
  ticks = [];
  const tick = (): void => void ticks.push(clock.now());
  timer = new DeadlineTimer(clock, { nextDeadline: () => deadlineMs, tick });
});

function armIn(delayMs: number | undefined): number | undefined {
  deadlineMs = delayMs === undefined ? undefined : clock.now() + delayMs;
  timer.arm();
  return deadlineMs;
}

test("the callback runs once, at its deadline", () => {
  const atMs = armIn(50);
  timer.arm();
  clock.advance(1000);
  expect(ticks).toEqual([atMs]);
});

test("the timer follows the deadline in both directions, and is cleared with it", () => {
  armIn(50);
  armIn(100);
  expect(clock.nextTimer()).toBe(deadlineMs);
  armIn(10);
  expect(clock.nextTimer()).toBe(deadlineMs);
  armIn(undefined);
  clock.advance(1000);
  expect(ticks).toEqual([]);
});

test("a timer can be rearmed for the same time after it fired or was canceled", () => {
  const atMs = armIn(0);
  clock.advance(0);
  timer.arm();
  clock.advance(0);
  timer.arm();
  timer.cancel();
  clock.advance(0);
  timer.arm();
  clock.advance(0);
  expect(ticks).toEqual([atMs, atMs, atMs]);
});
