import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { BackupLoader } from "./backup-loader.ts";

test("a load fails once its reader has stopped reading, but not while it is slow", async () => {
  const clock = new ManualClock();
  const abort = new AbortController();
  const { signal } = abort;
  const called = Promise.withResolvers();
  const callNode = async (_nodeId, { body }) => {
    called.resolve(body[Symbol.asyncIterator]());
    await once(signal, "abort");
    throw new Error("canceled");
  };
  const restic = { read: () => Array(10).fill(Buffer.from("data")) };
  const loader = new BackupLoader({ callNode, clock, restic, signal }, abort, {});
  const loaded = loader.load({ fills: [{ name: "data", source: "data", archive: {} }] });
  const reader = await called.promise;
  for (const _ of [1, 2, 3]) {
    await reader.next();
    clock.advance(12 * 3_600_000);
    await setImmediate();
  }
  expect(signal.aborted).toBe(false);
  clock.advance(12 * 3_600_000);
  await expect(loaded).rejects.toThrow("not read for 12 hours");
});
