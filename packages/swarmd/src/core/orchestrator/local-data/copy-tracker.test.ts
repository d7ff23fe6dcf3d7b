import { listCopies } from "@swarmkit/spec/data-model";
import { planCopyRecord } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { putCopy } from "../../local-data/volume-copies.ts";
import { CopyTracker } from "./copy-tracker.ts";

test("of the copies on removed nodes, the 10,000 that were used last are remembered", () => {
  const harness = new ComponentHarness([new CopyTracker()]);
  harness.batch((store) => {
    for (let usedAt = 0; usedAt <= 10_000; usedAt += 1) {
      const place = { name: `data-${usedAt}`, nodeId: "removed", hostname: "alpha" };
      const copy = planCopyRecord([], place, "reported", { dataId: "rows", usedAt });
      store.update((tx) => putCopy(tx, copy));
    }
  });
  harness.settle();
  harness.start();
  const times = listCopies(harness.view).map(({ usedAt }) => usedAt);
  expect([times.length, Math.min(...times)]).toEqual([10_000, 1]);
});
