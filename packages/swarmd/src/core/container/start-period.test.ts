// The leader's default start period, from a new task to the moment at which its failing health check ends it.
import { toDuration } from "@swarmkit/spec";
import { overtimeMsMax } from "@swarmkit/spec/health";
import { expect, test } from "vitest";
import { aCluster, aService } from "../../testing/builders.ts";
import { newTask } from "../model/new-task.ts";
import { HealthMonitor, withStartPeriod } from "./health-monitor.ts";

const check = { test: ["CMD", "false"], interval: toDuration(1000), retries: 2 };
const image = { test: ["CMD", "false"], intervalMs: 0, startPeriodMs: 0, startIntervalMs: 0 };

function createTask(defaults: string, healthcheck?: object, labels = {}) {
  const spec = { annotations: { labels }, task: { container: { image: "web", healthcheck } } };
  const cluster = aCluster({
    spec: { annotations: { labels: { "swarmkit.ts.defaults": defaults } } },
  });
  return newTask({ id: "task", service: aService({ spec }), cluster, slot: 1, nodeId: "", now: 0 });
}

test.each([
  ["docker", check, {}, 2000],
  ["safe", check, {}, 181_000],
  ["safe", { ...check, startPeriod: toDuration(0) }, {}, 181_000],
  ["safe", { ...check, startPeriod: toDuration(10_000) }, {}, 11_000],
  ["safe", check, { "swarmkit.ts.health-grace": "0s" }, 2000],
  ["docker", check, { "swarmkit.ts.health-grace": "1m" }, 61_000],
])("with %s defaults, %j and %j give up after %i ms", (defaults, own, labels, expectedMs) => {
  const { container } = withStartPeriod(createTask(defaults, own, labels)).spec;
  const monitor = new HealthMonitor(container.healthcheck, { startedAt: 0, now: 0 });
  let now = 0;
  while (monitor.health === "starting") {
    now = monitor.nextAt;
    monitor.report({ isHealthy: false, output: "" }, now);
  }
  expect(now).toBe(expectedMs);
});

test.each([
  ["no check", undefined, { ...image, test: [] }],
  ["a disabled check", { test: ["NONE"] }, image],
])("a task with %s is unchanged", (_, own, ofImage) => {
  const task = createTask("safe", own);
  expect(withStartPeriod(task, ofImage)).toBe(task);
});

test.each([
  ["safe", check, {}, image, 3_600_000],
  ["docker", check, {}, image, 0],
  ["safe", check, { "swarmkit.ts.health-grace": "3m" }, image, 0],
  ["safe", { ...check, startPeriod: toDuration(180_000) }, {}, image, 0],
  ["safe", check, {}, { ...image, startPeriodMs: 1 }, 0],
])(
  "with %s defaults, %j, %j and %j have %i ms of overtime",
  (defaults, own, labels, ofImage, ms) => {
    const task = withStartPeriod(createTask(defaults, own, labels), ofImage);
    expect(overtimeMsMax(task.annotations.labels)).toBe(ms);
  },
);

test("the image's start period stays", () => {
  const task = createTask("safe", check);
  expect(withStartPeriod(task, { ...image, startPeriodMs: 1 }).spec).toBe(task.spec);
});

test.each([
  [{}, 5000],
  [{ intervalMs: 200 }, 200],
  [{ startIntervalMs: 9000 }, 9000],
])("the image's check with %j runs every %i ms at first", (times, intervalMs) => {
  const { container } = withStartPeriod(createTask("safe"), { ...image, ...times }).spec;
  expect(container?.healthcheck).toEqual({
    test: [],
    retries: 0,
    startPeriod: toDuration(180_000),
    startInterval: toDuration(intervalMs),
  });
});
