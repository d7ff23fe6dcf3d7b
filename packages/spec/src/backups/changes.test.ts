import { expect, test } from "vitest";
import { describeCheckChange, describeRestoreChange, describeStatusChange } from "./changes.ts";
import { newCheck } from "./checks.ts";
import { newBackupStatus, newRestore } from "./records.ts";
import { describeVerificationChange, newVerification } from "./verification.ts";

const between = (describe, initial) => (old, next, event) =>
  expect(describe({ ...initial, ...old }, { ...initial, ...next })).toBe(event);
const unscheduled = { serviceId: "db", lastSchedule: "@daily" };

test.each([
  [{}, { removal: "removed b1" }, "removed b1"],
  [{ removal: "removed b1" }, { removal: "removed b1" }, undefined],
  [{}, { backupId: "b2", bytes: 9, warning: "a file moved" }, "saved b2 (9 bytes): a file moved"],
  [{}, unscheduled, "schedule removed"],
  [unscheduled, unscheduled, undefined],
  [{}, { isOverdue: true, error: "no space" }, "overdue, failed: no space"],
  [{ isOverdue: true, error: "no space" }, { isOverdue: true, error: "no space" }, undefined],
])("a backup status from %o to %o is the event %s", between(describeStatusChange, newBackupStatus));

test.each([
  [{ id: "old", phase: "done" }, { backupId: "b1", phase: "waiting" }, "restore of b1 started"],
  [{ phase: "waiting" }, { phase: "loading" }, undefined],
  [{ phase: "loading" }, { phase: "failed", error: "no space" }, "restore failed: no space"],
  [{ phase: "replacing" }, { phase: "done" }, "restore done"],
  [{ phase: "done" }, { phase: "done" }, undefined],
])("a restore from %o to %o is the event %s", between(describeRestoreChange, newRestore));

test.each([
  [{}, { damage: "a pack is missing" }, "repository damaged: a pack is missing"],
  [{ damage: "a pack is missing" }, {}, "repository repaired"],
  [{ damage: "a pack is missing" }, { damage: "a pack is missing", checkedAt: 1 }, undefined],
  [{}, { error: "timeout" }, "check failed: timeout"],
  [{ error: "timeout" }, { error: "refused" }, undefined],
  [{}, { checkedAt: 1 }, "repository checked"],
])("a check from %o to %o is the event %s", between(describeCheckChange, newCheck));

test.each([
  [{ isRequested: true }, { requestError: "empty" }, "verification failed: empty"],
  [{ isRequested: true }, { requestedId: "b1", requestWarning: "slow" }, "verified b1: slow"],
  [{}, { error: "empty" }, "verification failed: empty"],
  [{ error: "empty" }, { error: "empty" }, undefined],
  [{}, { verifiedAt: 1, backupId: "b1", warning: "slow" }, "verified b1: slow"],
])(
  "a verification from %o to %o is the event %s",
  between(describeVerificationChange, newVerification),
);
