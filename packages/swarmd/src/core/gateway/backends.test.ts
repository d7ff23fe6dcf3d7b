import { expect, test } from "vitest";
import { weighBackends } from "./backends.ts";

const tasks = ["a", "b", "c", "d"].map((taskId) => ({ taskId, address: `10.0.0.${taskId}` }));
const weigh = (percent: number, ...taskIds: string[]) =>
  weighBackends(tasks, { serviceId: "web", percent, taskIds }).map(({ weight }) => weight);

test("the canaries together get their share, however many tasks each version has", () => {
  expect(weigh(10, "a")).toEqual([30, 90, 90, 90]);
  expect(weigh(10, "a", "b", "starting")).toEqual([20, 20, 180, 180]);
});

test("a version with no share is left out, unless it is the only one that is healthy", () => {
  expect([weigh(0, "a").length, weigh(100, "a").length]).toEqual([3, 1]);
  expect(weigh(0, "a", "b", "c", "d")).toEqual(Array(4).fill(undefined));
  expect(weigh(100, "starting")).toEqual(Array(4).fill(undefined));
});
