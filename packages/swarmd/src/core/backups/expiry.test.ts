import { getCodec } from "@swarmkit/proto";
import { newBackupStatus, pinRecords, statusRecords } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { beginExpiry, recordRemoval } from "./expiry.ts";

test.each([
  ["b1", { service: "db", repositoryId: "" }],
  ["other", undefined],
])("if files of %s remain, the pin of the removed backup b1 becomes %o", (id, pin) => {
  const api = new ControlCaller();
  api.change((tx) => {
    putRecord(tx, pinRecords, "b1", { service: "db", repositoryId: "repository" });
    recordRemoval(tx, [{ id: "b1", service: "db" }], { incomplete: [{ id }] }, "damaged");
  });
  expect(findRecord(api.store.view(), pinRecords, "b1")).toEqual(pin);
});

test.each([
  ["@daily|last=1", ["day-1", "day-2"]],
  ["unknown", []],
  [undefined, []],
])("backups that record no rule expire by the service's first one, %s", (firstRule, expired) => {
  const api = new ControlCaller();
  const dayMs = 24 * 3_600_000;
  const complete = [1, 2, 3, 9].map((day) =>
    getCodec("BackupEntry").create({ id: `day-${day}`, service: "db", timeMs: day * dayMs }),
  );
  if (firstRule)
    api.change((tx) => putRecord(tx, statusRecords, "db", { ...newBackupStatus, firstRule }));
  const chosen = api.change((tx) => beginExpiry(tx, { complete, incomplete: [] }, 9 * dayMs));
  expect(chosen.map(({ id }) => id)).toEqual(expired);
});
