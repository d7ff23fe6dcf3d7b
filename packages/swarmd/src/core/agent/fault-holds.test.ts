import { type HostFault, hostFaultKinds } from "@swarmkit/spec/fitness";
import { expect, test } from "vitest";
import { createPrng } from "../lib/prng.ts";
import { FaultHolds, faultHolds, faultMemoryMs } from "./fault-holds.ts";

test("the hold grows while a fault recurs, and is short again after a quiet period", () => {
  const holds = new FaultHolds();
  let now = 0;
  const lengths = [0, 1, 1, 1, 1, faultMemoryMs].map((quietMs) => {
    holds.update([{ kind: "data-path", detail: "" }], now + quietMs);
    const endedAt = now + quietMs + 10;
    holds.update([], endedAt);
    now = holds.nextDeadline() ?? Number.NaN;
    expect(holds.update([], now)).toEqual([]);
    expect(holds.nextDeadline()).toBeUndefined();
    return now - endedAt;
  });
  expect(lengths).toEqual([2000, 8000, 32_000, 60_000, 60_000, 2000]);
});

test.each([1, 2, 3, 5, 8, 13])(
  "random faults are reported at once, clear, and do not flap (seed %i)",
  (seed) => {
    const [random, holds] = [createPrng(seed), new FaultHolds()];
    const seenAt = new Map<string, number>();
    const episodes = new Set<HostFault>();
    const durationMs = 1_200_000;
    for (let now = 0; now < durationMs; now += 1000) {
      const kinds = hostFaultKinds.filter(() => random() < 0.5 / seed ** 2);
      for (const kind of kinds) seenAt.set(kind, now);
      const reported = holds.update(
        kinds.map((kind) => ({ kind, detail: `${now}` })),
        now,
      );
      expect(reported.map(({ kind }) => kind)).toEqual(expect.arrayContaining(kinds));
      for (const fault of reported) {
        expect(now - Number(seenAt.get(fault.kind))).toBeLessThanOrEqual(faultHolds.maxMs);
        episodes.add(fault);
      }
    }
    expect(episodes.size / hostFaultKinds.length).toBeLessThan(4 + durationMs / faultHolds.maxMs);
  },
);
