import { hostFaultKinds, isDisabling } from "@swarmkit/spec/fitness";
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
    const durationMs = 1_200_000;
    const kind = hostFaultKinds[seed % 7];
    let [seenAt, wasFit, episodes] = [-Infinity, true, 0];
    for (let now = 0; now < durationMs; now += 1000) {
      if (random() < 0.5 / seed ** 2) seenAt = now;
      const reported = holds.update(seenAt === now ? [{ kind, detail: `${now}` }] : [], now);
      if (seenAt === now) expect(reported).toMatchObject([{ kind }]);
      for (const fault of reported)
        expect(now - seenAt).toBeLessThanOrEqual(isDisabling(fault) ? 2000 : faultHolds.maxMs);
      if (wasFit && reported.length > 0) episodes += 1;
      wasFit = reported.length === 0;
    }
    expect(episodes).toBeLessThan(4 + durationMs / faultHolds.maxMs);
  },
);
