import {
  findBackupProblems,
  newBackupStatus,
  overdueMs,
  statusRecords,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { aService, testEpoch } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { toPolicyLabels } from "../../testing/stateful-world.ts";
import { putRecord } from "../records/records.ts";
import {
  dueAtOf,
  enableBackups,
  findStatus,
  recordOutcome,
  syncStatuses,
} from "./backup-status.ts";
import { findRepository } from "./repository.ts";

test("a schedule without a repository becomes a problem", () => {
  const harness = new ComponentHarness([]);
  const labels = toPolicyLabels({ backup: "@daily", "backup-command": "dump" });
  harness.create("service", aService({ spec: { annotations: { name: "db", labels } } }));
  harness.batch((store) => syncStatuses(store, testEpoch));
  harness.settle();
  expect(findBackupProblems(harness.view, testEpoch + overdueMs)).toMatchObject([
    { code: "backup-overdue", name: "db", why: "backups are not enabled" },
  ]);
});

test.each([
  ["first", 20, 10],
  ["first", 5, 5],
  ["other", 20, 20],
])("enabling the repository %s again at %i gives the epoch %i", (id, now, epoch) => {
  const harness = new ComponentHarness([]);
  harness.change((tx) => enableBackups(tx, { RESTIC_REPOSITORY: "/r" }, 10, "first"));
  harness.change((tx) => enableBackups(tx, { RESTIC_REPOSITORY: "/r" }, now, id));
  expect(findRepository(harness.view)).toMatchObject({ id, epoch });
});

test.each([
  [true, Infinity, false],
  [false, 0, true],
])(
  "a queued request ends with a failed backup only if that was canceled (%s)",
  (isCanceled, dueAt, isForced) => {
    const harness = new ComponentHarness([]);
    harness.change((tx) => {
      putRecord(tx, statusRecords, "db", {
        ...newBackupStatus,
        requested: 2,
        isForced: true,
        isCanceled,
      });
      recordOutcome(tx, { key: "db", ticket: 1 }, { error: "stopped" }, testEpoch);
    });
    const status = findStatus(harness.view, "db");
    expect([dueAtOf(status), status.isForced]).toEqual([dueAt, isForced]);
  },
);
