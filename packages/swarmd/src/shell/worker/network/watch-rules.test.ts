import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import type { MonitorResult } from "./rule-monitor.ts";
import { pollIntervalMs, quietPollsMin, watchRules } from "./watch-rules.ts";

/** Returns a host whose monitor has just been started. */
async function watch() {
  const clock = new ManualClock();
  const events: string[] = [];
  const host = {
    rules: "good",
    revision: undefined as unknown,
    endMonitor: (_: MonitorResult): void => undefined,
    /** Returns what happened during this number of poll intervals. */
    async pass(count: number): Promise<readonly string[]> {
      await setImmediate();
      for (let index = 0; index < count; index += 1) {
        clock.advance(pollIntervalMs);
        await setImmediate();
      }
      return events.splice(0);
    },
  };
  void watchRules({
    clock,
    signal: new AbortController().signal,
    readChecksum: async () => {
      events.push("poll");
      return host.rules;
    },
    awaitChange: () => {
      events.push("monitor");
      return new Promise((resolve) => {
        host.endMonitor = resolve;
      });
    },
    changed: () => events.push("changed"),
    monitored: (revision) => {
      host.revision = revision;
    },
  });
  expect((await host.pass(quietPollsMin.changed + 1)).at(-1)).toBe("monitor");
  return host;
}

test("stops polling until the kernel announces a change", async () => {
  const host = await watch();
  expect(await host.pass(100)).toEqual(["poll"]);
  host.rules = "flushed";
  host.endMonitor("changed");
  expect(await host.pass(1)).toEqual(["poll", "changed", "poll", "changed"]);
});

test("has a revision only while a monitor listens, and a new one for each monitor", async () => {
  const host = await watch();
  expect(host.revision).toBeUndefined();
  await host.pass(1);
  const first = host.revision;
  expect(first).toBeDefined();
  host.endMonitor("changed");
  await host.pass(0);
  expect(host.revision).toBeUndefined();
  await host.pass(100);
  expect([undefined, first]).not.toContain(host.revision);
});

test("notices a change that was made before the monitor listened", async () => {
  const host = await watch();
  host.rules = "flushed";
  expect(await host.pass(1)).toEqual(["poll", "changed"]);
});

test("polls where the monitor does not work, and tries it again later", async () => {
  const host = await watch();
  await host.pass(1);
  host.endMonitor("unavailable");
  const polls = Array(quietPollsMin.unavailable).fill("poll");
  expect(await host.pass(polls.length - 1)).toEqual([...polls, "monitor"]);
});
