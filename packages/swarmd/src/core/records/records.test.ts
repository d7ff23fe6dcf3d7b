import { defineRecordKind } from "@swarmkit/spec/records";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { changeRecord, findRecord, putRecord } from "./records.ts";

test("a changed record keeps the fields of a later release, and a new record does not inherit them", () => {
  const ours = defineRecordKind("job", "", { count: 0 });
  const later = defineRecordKind("job", "", { count: 0, isPinned: false });
  const api = new ControlCaller();
  const read = () => findRecord(api.store.view(), later, "a");
  api.change((tx) => putRecord(tx, later, "a", { count: 1, isPinned: true }));
  api.change((tx) => changeRecord(tx, ours, "a", { count: 2 }));
  expect(read()).toEqual({ count: 2, isPinned: true });
  api.change((tx) => putRecord(tx, ours, "a", { ...findRecord(tx, ours, "a"), count: 3 }));
  expect(read()).toEqual({ count: 3, isPinned: true });
  api.change((tx) => putRecord(tx, ours, "a", { count: 4 }));
  expect(read()).toEqual({ count: 4, isPinned: false });
});
