import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { Feed } from "./feed.ts";
import { readNodeFeed } from "./node-feeds.ts";

test("a long stream does not accumulate abort listeners", async () => {
  const { signal } = new AbortController();
  const clock = new ManualClock({ isEager: true });
  const pacing = { clock, isBehind: () => false, gatherMs: () => 1000 };
  const stream = readNodeFeed(new Feed(() => "change"), pacing, signal);
  for (let count = 0; count < 20; count += 1) await stream.next();
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  await stream.return();
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

test("a manager that stays behind sends the client to another", async () => {
  const clock = new ManualClock();
  const pacing = { clock, isBehind: () => true, gatherMs: () => 0 };
  const next = readNodeFeed(new Feed(() => undefined), pacing, new AbortController().signal).next();
  clock.advance(5000);
  await expect(next).rejects.toThrow("older than the client's; try another manager");
});
