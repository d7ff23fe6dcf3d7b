import { setImmediate } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { MonitoredChecksum, monitorStartMs } from "./monitored-checksum.ts";

/** A kernel whose monitors miss the changes during their start. */
function createKernel() {
  const clock = new ManualClock();
  const kernel = { clock, state: 0, reads: 0, monitors: [] };
  const checksum = new MonitoredChecksum({
    clock,
    signal: new AbortController().signal,
    read: async () => {
      kernel.reads += 1;
      return String(kernel.state);
    },
    awaitChange: () =>
      new Promise((end) => kernel.monitors.push({ end, listensAt: clock.now() + monitorStartMs })),
  });
  return { kernel, checksum };
}

test("always returns the current checksum, and stops reading once the kernel is quiet", async () => {
  const steps = fc.array(fc.constantFrom("read", "read", "wait", "wait", "change", "crash"), {
    size: "medium",
  });
  const property = fc.property(steps, async (sequence) => {
    const { kernel, checksum } = createKernel();
    const { clock, monitors } = kernel;
    for (const step of sequence) {
      if (step === "read") expect(await checksum.read()).toBe(String(kernel.state));
      if (step === "wait") clock.advance(monitorStartMs / 2);
      if (step === "crash") monitors.pop()?.end("unavailable");
      if (step === "change") kernel.state += 1;
      if (step === "change" && monitors[0]?.listensAt <= clock.now()) monitors.pop().end("changed");
      await setImmediate();
      expect(monitors.length).toBeLessThan(2);
    }
    clock.advance(3_600_000);
    kernel.reads = 0;
    for (let check = 0; check < 15; check += 1) {
      clock.advance(30_000);
      await checksum.read();
    }
    expect(kernel.reads).toBeLessThanOrEqual(3);
    // Unannounced.
    kernel.state += 1;
    clock.advance(600_000);
    expect(await checksum.read()).toBe(String(kernel.state));
  });
  await fc.assert(property, { seed: 1 });
});
