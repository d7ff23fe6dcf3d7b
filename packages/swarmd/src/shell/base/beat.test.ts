import { expect, test } from "vitest";
import { createPrng } from "../../core/lib/prng.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { listSeeds } from "../../testing/seeds.ts";
import { untilBeat } from "./beat.ts";

test.each(listSeeds("1+5"))(
  "checks meet on their beats, and never wait longer than their period: %i",
  (seed) => {
    const prng = createPrng(seed);
    const clock = new ManualClock();
    clock.advance(Math.floor(prng() * 500));
    const firstUseMs = clock.now();
    for (let step = 0; step < 200; step += 1) {
      const periodMs = 500 * (1 + Math.floor(prng() * 10));
      const waitMs = untilBeat(clock, periodMs);
      expect(waitMs).toBeGreaterThan(0);
      expect(waitMs).toBeLessThanOrEqual(periodMs);
      expect((clock.now() + waitMs - firstUseMs) % periodMs).toBe(0);
      clock.advance(prng() < 0.5 ? waitMs : Math.floor(prng() * 3000));
    }
  },
);
