import { pinRecords } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { recordRemoval } from "./expiry.ts";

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
