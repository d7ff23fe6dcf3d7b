import {
  currentKey,
  newBackupStatus,
  repositoryRecords,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { PlannerWorld } from "../../testing/planner-world.ts";
import { changeRecord, putRecord } from "../records/records.ts";
import { findStatus } from "./backup-status.ts";
import { deployerMark } from "./retention.ts";
import { beginSave } from "./save-job.ts";

/** Begins a requested backup, `hours` after the repository was last pruned. */
function begin(key: string, hours: number, fields: object, expiryFailures = 0) {
  const world = new PlannerWorld(1);
  world.enable();
  world.deploy("db", "");
  const wallNow = world.wallNow + hours * 3_600_000;
  let job: ReturnType<typeof beginSave> | undefined;
  world.harness.batch((store) => {
    store.update((tx) => {
      changeRecord(tx, repositoryRecords, currentKey, { expiryFailures });
      putRecord(tx, statusRecords, swarmKey, { ...newBackupStatus, plannedAt: wallNow });
      putRecord(tx, statusRecords, key, { ...findStatus(tx, key), requested: 1, ...fields });
    });
    job = beginSave(store, key, findStatus(store, key), { ids: () => "id", wallNow });
  });
  return job;
}

test.each([
  [0, 23, false],
  [0, 24, true],
  [1, 0.5, false],
  [1, 1, true],
])("with %i failed expiries, a backup after %d hours prunes: %s", (failures, hours, prunes) => {
  expect(begin(swarmKey, hours, {}, failures)).toMatchObject({ prunes });
});

test.each([
  [{ deployersTicket: 1 }, true],
  [{ deployersTicket: 0 }, false],
  [{ deployersTicket: 1, schedule: "@daily" }, false],
])("retention counts a backup with %o apart from an administrator's: %s", (status, isApart) => {
  const { head } = begin("db", 0, { serviceId: "db", ...status });
  expect([head.service, head.rule.endsWith(deployerMark)]).toEqual(["db", isApart]);
});
