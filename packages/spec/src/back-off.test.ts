import { expect, test } from "vitest";
import { backOffDelayMs } from "./back-off.ts";

test.each([
  [{ firstMs: 50, maxMs: 1000 }, [50, 100, 200, 800, 1000, 1000]],
  [{ firstMs: 5, maxMs: 3600, factor: 5 }, [5, 25, 125, 3125, 3600, 3600]],
])("the delay grows to its limit and stays there: %o", (limits, delays) => {
  expect([0, 1, 2, 4, 5, 5000].map((count) => backOffDelayMs(limits, count))).toEqual(delays);
});
