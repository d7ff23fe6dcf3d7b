import { expect, test } from "vitest";
import { WaitingLine } from "./waiting-line.ts";

function aLine(): WaitingLine<number> {
  const line = new WaitingLine<number>(60_000);
  for (const second of [0, 1, 2, 3]) line.add(second, second * 1000);
  return line;
}

test("the queue is FIFO while waits are short", () => {
  const line = aLine();
  expect([1, 2, 3, 4, 5].map(() => line.take(4000))).toEqual([0, 1, 2, 3, undefined]);
});

test("the queue switches to LIFO when waits are long, and loses no entry", () => {
  const line = aLine();
  expect([1, 2, 3, 4, 5].map(() => line.take(9000))).toEqual([3, 2, 1, 0, undefined]);
});

test("an entry that exceeds the maximum wait is dropped", () => {
  const line = aLine();
  expect([1, 2, 3].map(() => line.takeStale(61_500))).toEqual([0, 1, undefined]);
  expect(line.size).toBe(2);
});

test("thousands of entries pass without being retained", () => {
  const line = new WaitingLine<number>(60_000);
  for (let count = 0; count < 5000; count += 1) {
    line.add(count, 0);
    line.add(count, 0);
    expect(line.take(0)).toBe(count >> 1);
  }
  expect(line.size).toBe(5000);
});
