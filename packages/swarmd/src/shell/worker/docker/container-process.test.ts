import { listMembers } from "@swarmkit/spec/pods";
import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { ContainerProcess } from "./container-process.ts";
import { Engine } from "./engine.ts";
import { EngineMonitor } from "./engine-monitor.ts";

test.each([
  ["engine-stopped", 10_000, false, "presumed-dead"],
  ["engine-stopped", 9000, false, "unknown"],
  ["engine-stopped", 60_000, true, "unknown"],
  ["engine-hung", 60_000, false, "unknown"],
  ["engine-hung", 0, true, "dead"],
])("an invisible process, %s for %i ms, live-restore %s: %s", async (fault, ms, isLive, state) => {
  const [clock, { signal }] = [new ManualClock(), new AbortController()];
  const monitor = new EngineMonitor(new Engine("/nonexistent"), clock, signal);
  const info = { LiveRestoreEnabled: isLive };
  Object.assign(monitor, { fault, info, changedAt: clock.now() - ms });
  // In swarmd's namespace, the PID belongs to another process, which must not be signaled.
  const container = { containerId: "c".repeat(64), pid: process.pid };
  // The dead task started before the host booted.
  const timestamp = { seconds: state === "dead" ? 1 : Math.floor(Date.now() / 1000), nanos: 0 };
  const task = aTask({ status: { state: "RUNNING", container, timestamp } });
  const seen = new ContainerProcess(task, listMembers(task.spec)[0], { monitor, clock });
  expect(seen.state).toBe(state);
  expect(await seen.stop(true, signal)).toBe(state !== "unknown");
});
