import { expect, test } from "vitest";
import { choosePoints, describeOrigin, formatMoment, judgeBackup } from "./backups.ts";

const noon = new Date(2027, 0, 9, 12).getTime();

test("an hourly schedule does not hide yesterday's backup", () => {
  const hourly = Array.from({ length: 200 }, (_, age) => ({ createdAt: noon - age * 3_600_000 }));
  const days = choosePoints(hourly).map((it) => formatMoment(it.createdAt, noon).split(",")[0]);
  expect(days).toHaveLength(5);
  expect(days.slice(0, 3)).toEqual(["Today", "Today", "Yesterday"]);
});

test.each([
  ["not scheduled", 0, false, "no backup"],
  ["disabled", 0, false, "no backup"],
  ["ok", noon, true, "partly backed up"],
  ["overdue", noon, false, "overdue"],
])("data that is not safe is a warning: %s", (state, savedAt, isPartial, label) => {
  expect(judgeBackup({ state, savedAt, isPartial })).toEqual({ tone: "warning", label });
});

test("only the first backup after a restore is marked", () => {
  const points = [90_000, 60_000, 10_000].map((createdAt) => ({ createdAt }));
  const oldCopies = [{ reason: "restore", createdAt: 60_500 }];
  const marks = points.map(({ createdAt }) => describeOrigin(createdAt, points, oldCopies));
  expect(marks).toEqual(["", "first after a restore", ""]);
});
