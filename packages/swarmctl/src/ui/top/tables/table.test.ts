import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sortByKeys } from "./table.ts";

test("sortByKeys agrees with a stable comparison sort", async () => {
  const key = fc.oneof(fc.constantFrom(0, -0, 1, Infinity, -Infinity), fc.double({ noNaN: true }));
  const property = fc.property(fc.array(key), (keys) => {
    const rows = [...keys.entries()];
    expect(sortByKeys(rows, new Float64Array(keys))).toEqual(
      rows.toSorted(([, left], [, right]) => left - right || 0),
    );
  });
  await fc.assert(property, { seed: 1 });
});
