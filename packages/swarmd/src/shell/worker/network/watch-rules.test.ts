import { setImmediate } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { pollIntervalMs, watchRules } from "./watch-rules.ts";

/** `rules` is what a poll lists, and `revision` counts the changes of any rule. */
function watch(canListen: boolean) {
  const clock = new ManualClock();
  let announced = Promise.withResolvers<void>();
  const host = {
    rules: 0,
    revision: 0,
    polls: 0,
    repaired: -1,
    checked: -1,
    change(isCovered: boolean): void {
      host.rules += isCovered ? 1 : 0;
      host.revision += 1;
      announced.resolve();
      announced = Promise.withResolvers();
    },
    async pass(count: number): Promise<void> {
      await setImmediate();
      for (let index = 0; index < count; index += 1) {
        clock.advance(pollIntervalMs);
        await setImmediate();
      }
    },
  };
  void watchRules({
    clock,
    signal: new AbortController().signal,
    monitor: {
      readRevision: () => (canListen ? host.revision : undefined),
      awaitChange: async (revision) => (revision === host.revision ? announced.promise : undefined),
    },
    read: async () => {
      host.polls += 1;
      return String(host.rules);
    },
    changed: () => {
      host.repaired = host.rules;
    },
    mayHaveChanged: () => {
      host.checked = host.revision;
    },
  });
  return host;
}

test("reports each change within one interval, and polls at most once in it", async () => {
  const steps = fc.array(fc.constantFrom("flush", "other", "wait", "wait"), { size: "medium" });
  const property = fc.property(steps, fc.boolean(), async (sequence, canListen) => {
    const host = watch(canListen);
    let intervals = 0;
    for (const step of sequence) {
      if (step !== "wait") host.change(step === "flush");
      await host.pass(step === "wait" ? 1 : 0);
      if (step !== "wait") continue;
      intervals += 1;
      expect(host.repaired).toBe(host.rules);
      if (canListen) expect(host.checked).toBe(host.revision);
      expect(host.polls).toBeLessThanOrEqual(intervals + 1);
    }
  });
  await fc.assert(property, { seed: 1 });
});

test("stops polling until the kernel announces a change, which it then reports at once", async () => {
  const host = watch(true);
  await host.pass(100);
  expect(host.polls).toBe(3);
  host.change(true);
  await host.pass(0);
  expect(host.repaired).toBe(1);
});
