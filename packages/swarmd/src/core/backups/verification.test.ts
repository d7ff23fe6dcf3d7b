import {
  findBackupProblems,
  newBackupStatus,
  newVerification,
  statusRecords,
  swarmKey,
  verificationRecords,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { putRecord } from "../records/records.ts";
import { disableBackups, putKit } from "./repository.ts";
import {
  beginVerification,
  findVerification,
  finishVerification,
  verifyBackup,
} from "./verification.ts";

test("a verification needs a repository and a valid ID, and runs one at a time", () => {
  const api = new ControlCaller();
  const verify = (fields) =>
    api.write((tx) => verifyBackup({ serviceId: "", backupId: "", cancel: false, ...fields }, tx));
  expect(verify({}).message).toContain("backups are not enabled");
  api.change((tx) => putKit(tx, { RESTIC_REPOSITORY: "/backups" }, 1));
  expect(verify({ cancel: true }).message).toBe("no verification of @swarm is running");
  expect(verify({ backupId: "a b" }).message).toContain("invalid backup ID");
  expect(verify({}).value).toEqual({ ticket: 1 });
  expect(verify({}).message).toContain("is already being verified");
  expect(verify({ cancel: true }).value).toEqual({ ticket: 1 });
  expect(verify({}).value).toEqual({ ticket: 2 });
});

const dayMs = 24 * 3_600_000;

/** The swarm has a backup, and its verification record has the `fields`. */
function setUp(fields: object) {
  const harness = new ComponentHarness([]);
  harness.change((tx) => {
    putKit(tx, { RESTIC_REPOSITORY: "/backups" }, 1);
    putRecord(tx, statusRecords, swarmKey, { ...newBackupStatus, backupId: "b1" });
    putRecord(tx, verificationRecords, swarmKey, { ...newVerification, ...fields });
  });
  const begin = () => {
    let job: ReturnType<typeof beginVerification>;
    harness.batch((store) => {
      job = beginVerification(store, dayMs);
    });
    harness.settle();
    return job;
  };
  return { harness, begin };
}

test("a requested verification fails if backups are disabled before it begins", () => {
  const { harness, begin } = setUp({ isRequested: true });
  harness.change((tx) => disableBackups({}, tx));
  expect(begin()).toBeUndefined();
  expect(findVerification(harness.view, swarmKey)).toMatchObject({
    isRequested: false,
    isRunning: false,
    requestError: expect.stringContaining("backups are not enabled"),
  });
});

test.each([
  [{ nextAt: 2 * dayMs }, undefined],
  [{ nextAt: 30 * dayMs }, swarmKey],
  [{ verifiedAt: 30 * dayMs }, swarmKey],
])("a time from a wrong clock does not postpone a verification (%o)", (times, key) => {
  expect(setUp(times).begin()?.key).toBe(key);
});

test("a failed verification of the swarm's backup is a problem", () => {
  const { harness, begin } = setUp({});
  const job = begin();
  harness.change((tx) => finishVerification(tx, job, { error: "bad state" }, dayMs));
  expect(findBackupProblems(harness.view, dayMs)).toMatchObject([
    { what: "the backup of the swarm could not be verified", why: "bad state" },
  ]);
});
