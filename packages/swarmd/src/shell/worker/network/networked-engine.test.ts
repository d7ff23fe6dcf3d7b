import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { ExecutorError } from "../executor/port.ts";
import { registerDriver } from "./networked-engine.ts";

test.each([
  ["unavailable", "the Docker Engine cannot be reached", "registered"],
  ["failed", "write local-kv.db: no space left on device", "registered"],
  ["failed", "write local-kv.db: disk quota exceeded", "registered"],
  ["failed", "plugin not found", "abandoned"],
] as const)("after the error (%s) %s, the driver is %s", async (code, message, expected) => {
  const clock = new ManualClock();
  let attempts = 0;
  const findDriver = async (): Promise<void> => {
    attempts += 1;
    if (attempts === 1) throw new ExecutorError(code, message);
  };
  const outcome = registerDriver({ findDriver }, clock, new AbortController().signal).then(
    () => "registered",
    () => "abandoned",
  );
  await setImmediate();
  clock.advance(1000);
  expect([await outcome, attempts]).toEqual([expected, expected === "registered" ? 2 : 1]);
});
