import { expect, test } from "vitest";
import { toTimestamp } from "../../../core/lib/time.ts";
import { aTask, testEpoch } from "../../../testing/builders.ts";
import { schedulingDelays } from "./scheduling-delay.ts";

test("a task's scheduling delay is recorded once, from creation until it runs", () => {
  const made = { version: { index: 1 }, createdAt: toTimestamp(testEpoch) };
  const old = aTask({ meta: made, status: { state: "STARTING" } });
  const appliedAt = toTimestamp(testEpoch + 1500);
  const running = aTask({ meta: made, status: { state: "RUNNING", appliedAt } });
  const later = aTask({ meta: made, status: { state: "RUNNING", appliedAt, message: "healthy" } });
  const delaysOf = (...pairs: readonly (readonly [typeof old, typeof old])[]) => {
    const events = pairs.map(
      ([before, object]) => ({ table: "task", kind: "update", object, old: before }) as const,
    );
    return schedulingDelays({ index: 2, events });
  };
  expect(delaysOf([old, running], [running, later], [running, old])).toEqual([1500]);
});
