import { expect, test } from "vitest";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { findWritersState, listHistory } from "./lineage.ts";

test("the backups of a drill under 0.4.0 are not those of its upgraded original", () => {
  const head = { service: "@swarm", lineage: "", generation: 0, rule: "", epoch: 1 };
  const own = [
    { ...head, timeMs: 2 },
    { ...head, timeMs: 5, rule: "@hourly|last=1" },
  ];
  const catalog = { complete: [...own, { ...head, timeMs: 6, epoch: 3 }] };
  expect(listHistory(new ComponentHarness([]).view, catalog)).toEqual(own);
  expect(findWritersState(catalog, Infinity)).toBe(own[1]);
});
