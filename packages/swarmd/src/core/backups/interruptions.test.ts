import { newBackupStatus, statusRecords } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { putRecord } from "../records/records.ts";
import { findInterruption } from "./interruptions.ts";

test.each([
  ["db", false, 47, undefined],
  ["db", false, 48, { error: expect.stringContaining("the backup did not finish within") }],
  ["db", true, 0, { error: "the backup was canceled" }],
  ["@swarm", false, 48, undefined],
])(
  "the first backup of %s (canceled: %s) after %i hours",
  (key, isCanceled, hours, interruption) => {
    const api = new ControlCaller();
    api.change((tx) => putRecord(tx, statusRecords, key, { ...newBackupStatus, isCanceled }));
    const job = { kind: "save", key };
    expect(findInterruption(api.store.view(), job, hours * 3_600_000)).toEqual(interruption);
  },
);
