import { expect, test } from "vitest";
import { RpcError } from "../client/rpc-error.ts";
import { printSteps } from "./command/print-steps.ts";
import { RetryBudget } from "./retry-budget.ts";

const away = new RpcError("UNAVAILABLE", "this manager stops");
const interruption = new AbortController();

/** A retry budget with a fake clock, and the lines that it prints. */
function aPatience() {
  const said: string[] = [];
  const clock = { nowMs: 0 };
  const retries = new RetryBudget({
    now: () => clock.nowMs,
    pause: async (delayMs) => {
      clock.nowMs += delayMs;
    },
    signal: interruption.signal,
    report: printSteps({ tell: (text) => said.push(text), write: () => undefined }),
    timeoutMs: undefined,
  });
  /** Attempts that fail at once for so long. */
  const failFor = async (durationMs: number): Promise<void> => {
    for (const endMs = clock.nowMs + durationMs; clock.nowMs < endMs;) await retries.backOff(away);
  };
  return { retries, said, clock, failFor };
}

test("transient errors are retried for a minute with back-off, and reported once", async () => {
  const { retries, said, clock, failFor } = aPatience();
  const times: number[] = [];
  for (let attempt = 1; attempt <= 6; attempt += 1) {
    await retries.backOff(away);
    times.push(clock.nowMs);
  }
  expect(times).toEqual([100, 300, 700, 1500, 2500, 3500]);
  await failFor(56_500);
  await expect(retries.backOff(away)).rejects.toBe(away);
  expect(said).toEqual(["Connection interrupted: this manager stops; retrying for 60 s\n"]);
});

test("each outage gets a new one-minute retry budget", async () => {
  const { retries, said, clock, failFor } = aPatience();
  await failFor(50_000);
  retries.succeeded();
  await failFor(50_000);
  // Nothing came, but the stream held.
  clock.nowMs += 15_000;
  await failFor(50_000);
  expect(said).toHaveLength(3);
});

test("permanent errors are not retried, and nothing is retried after Ctrl-C", async () => {
  const { retries } = aPatience();
  const refusal = new RpcError("INVALID_ARGUMENT", "no such kind");
  await expect(retries.backOff(refusal)).rejects.toBe(refusal);
  interruption.abort();
  await expect(retries.backOff(away)).rejects.toMatchObject({ kind: "interrupted" });
});
