import { newRestore, restoreRecords } from "@swarmkit/spec/backups";
import { drainRecords } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { putRecord } from "../../core/records/records.ts";
import { aNode, aService } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { alignClock } from "../base/clock.ts";
import { awaitClockStep } from "./await-clock-step.ts";

const hourMs = 3_600_000;
const updating = (harness) =>
  harness.create("service", aService({ updateStatus: { state: "UPDATING" } }));
const draining = (harness) =>
  harness.change((tx) =>
    putRecord(tx, drainRecords, "a", { startedAt: 1, movesVolumes: false, unmoved: [] }),
  );
const restoring = (harness) =>
  harness.change((tx) => putRecord(tx, restoreRecords, "a", newRestore));
const second = (harness) => harness.create("node", aNode({ id: "b" }));

test.each([
  ["a step back", { stepMs: -2 * hourMs, change: second }, 2],
  ["a step forward", { stepMs: 2 * hourMs }, 2],
  ["a small step", { stepMs: 20_000 }, undefined],
  ["a step during an update", { stepMs: hourMs, change: updating }, 3600],
  ["a step during a drain", { stepMs: hourMs, change: draining }, 3600],
  ["a step during a restore", { stepMs: hourMs, change: restoring }, 3600],
  ["a second step", { stepMs: hourMs, followsStep: true }, 600],
  ["a step past the certificate", { stepMs: 48 * hourMs, change: second }, undefined],
  ["a step before the certificate", { stepMs: -48 * hourMs, change: second }, undefined],
  ["the same on the only node", { stepMs: -48 * hourMs }, 2],
])("%s %j restarts the manager after %s s", async (_, given, seconds) => {
  const [clock, harness, stop] = [
    new ManualClock(),
    new ComponentHarness([]),
    new AbortController(),
  ];
  harness.create("node", aNode({ id: "a" }));
  given.change?.(harness);
  const start = clock.now();
  let found: number | undefined;
  const waiting = awaitClockStep({
    clock,
    wallNow: () => clock.now() + given.stepMs,
    view: () => harness.view,
    certificate: () => ({ notBefore: start - 24 * hourMs, notAfter: start + 24 * hourMs }),
    followsStep: given.followsStep ?? false,
    signal: stop.signal,
  }).then((stepMs) => {
    found = stepMs && (clock.now() - start) / 1000;
  });
  while (found === undefined && clock.now() < start + 2 * hourMs) {
    clock.advance(2000);
    await new Promise(setImmediate);
  }
  stop.abort();
  await waiting;
  expect(found).toBe(seconds);
});

test("an aligned clock shows the time of day, and its timers keep their length", () => {
  const base = new ManualClock();
  const clock = alignClock(base, base.now() - hourMs);
  clock.setTimer(clock.now() + 1000, () => undefined);
  expect([clock.now(), base.nextTimer()]).toEqual([base.now() - hourMs, base.now() + 1000]);
});
