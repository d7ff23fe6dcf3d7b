import * as fc from "fast-check";
import { expect, test } from "vitest";
import { chooseEvicted } from "./retention.ts";

const segments = fc
  .array(
    fc.record({ owner: fc.constantFrom("a", "b", "c"), bytes: fc.integer({ min: 1, max: 50 }) }),
    { maxLength: 30, size: "max" },
  )
  .map((all) =>
    all.map((segment, index) => ({ ...segment, savedAtMs: index >> 1, number: index % 2 })),
  );
const sum = (all) => all.reduce((total, { bytes }) => total + bytes, 0);

test("eviction meets the budget, keeps each service's newest logs, and spares a service within its share", async () => {
  const property = fc.property(segments, fc.nat(900), fc.nat(40), (all, bytesMax, countMax) => {
    const evicted = chooseEvicted(all, bytesMax, countMax);
    const kept = all.filter((segment) => !evicted.includes(segment));
    expect(sum(kept)).toBeLessThanOrEqual(bytesMax);
    expect(kept.length).toBeLessThanOrEqual(countMax);
    const last = evicted.at(-1);
    if (last) expect(sum(kept) + last.bytes > bytesMax || kept.length === countMax).toBe(true);
    for (const [name, own] of Map.groupBy(all, ({ owner }) => owner)) {
      const left = kept.filter(({ owner }) => owner === name);
      expect(left).toEqual(own.slice(own.length - left.length));
      if (sum(own) <= bytesMax / 3 && own.length <= countMax / 3) expect(left).toEqual(own);
    }
  });
  await fc.assert(property, { seed: 65, numRuns: 500 });
});
