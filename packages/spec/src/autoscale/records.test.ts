import { expect, test } from "vitest";
import { type AutoscaleRecord, describeAutoscaleChange, newAutoscaleRecord } from "./records.ts";

const active: AutoscaleRecord = { ...newAutoscaleRecord, state: "active", message: "fits" };
const blind: AutoscaleRecord = { ...active, state: "no-metrics", message: "no metrics" };
const step = { scaledAt: 1, from: 2, to: 4, reason: "busy" };

test("scaling steps and the start and end of a problem are events, but waiting is not", () => {
  expect(describeAutoscaleChange(active, { ...active, ...step })).toBe(
    "scaled up from 2 to 4: busy",
  );
  expect(describeAutoscaleChange(active, { ...blind, ...step })).toMatch(/busy; no metrics$/);
  expect(describeAutoscaleChange(undefined, blind)).toBe("no metrics");
  expect(describeAutoscaleChange(blind, active)).toBe("fits");
  expect(describeAutoscaleChange(active, newAutoscaleRecord)).toBeUndefined();
});
