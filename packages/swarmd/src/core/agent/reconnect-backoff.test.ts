import { expect, test } from "vitest";
import { ReconnectBackoff } from "./reconnect-backoff.ts";

test.each([
  [5000, [100, 300, 700, 1500, 3100, 6300, 8000, 8000]],
  [8000, [2100, 4300, 8000]],
  [80_000, [8000, 8000]],
])("with a heartbeat period of %i ms, delays are a random part of %j", (periodMs, bounds) => {
  const backoff = new ReconnectBackoff(() => 0.5);
  backoff.nextDelayMs();
  backoff.reset(periodMs);
  expect(bounds.map(() => 2 * backoff.nextDelayMs())).toEqual(bounds);
});

test("a manager's agent retries at least once a second", () => {
  const backoff = new ReconnectBackoff(() => 0.5);
  const bounds = [100, 300, 700, 1000, 1000];
  expect(bounds.map(() => 2 * backoff.nextDelayMs(true))).toEqual(bounds);
});
