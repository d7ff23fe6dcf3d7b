import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, HealthConfig } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { HealthMonitor } from "./health-monitor.ts";

const seconds = (count: number) => ({ seconds: count, nanos: 0 });
const monitorOf = (config: DeepPartial<HealthConfig> = {}) =>
  new HealthMonitor(getCodec("HealthConfig").create(config), { startedAt: 0, now: 0 });
const sick = { isHealthy: false, output: " no answer\n" };
const fine = { isHealthy: true, output: "" };

test("by default a task is checked every 30 s, and three failures make it unhealthy", () => {
  const monitor = monitorOf({ interval: seconds(0) });
  for (const now of [30_000, 61_000]) {
    monitor.report(sick, now);
    expect(monitor.health).toBe("starting");
  }
  expect([monitor.nextAt, monitor.timeoutMs]).toEqual([91_000, 30_000]);
  monitor.report(sick, 91_000);
  expect([monitor.health, monitor.output]).toEqual(["unhealthy", "no answer"]);
});

test("only consecutive failures count", () => {
  const monitor = monitorOf({ retries: 2 });
  for (const report of [sick, fine, sick, fine, sick]) monitor.report(report, 1000);
  expect(monitor.health).toBe("healthy");
  monitor.report(sick, 1000);
  expect(monitor.health).toBe("unhealthy");
});

test("during the start period checks are more frequent, and failures do not count", () => {
  const monitor = monitorOf({
    retries: 1,
    interval: seconds(60),
    startPeriod: seconds(10),
    startInterval: seconds(1),
  });
  expect(monitor.nextAt).toBe(1000);
  monitor.report(sick, 9000);
  expect([monitor.health, monitor.nextAt]).toEqual(["starting", 10_000]);
  monitor.report(sick, 10_000);
  expect(monitor.health).toBe("unhealthy");
});

test("the start period ends once a task is healthy", () => {
  const monitor = monitorOf({ retries: 1, startPeriod: seconds(100) });
  monitor.report(fine, 5000);
  expect([monitor.health, monitor.nextAt]).toEqual(["healthy", 35_000]);
  monitor.report(sick, 35_000);
  expect(monitor.health).toBe("unhealthy");
});
