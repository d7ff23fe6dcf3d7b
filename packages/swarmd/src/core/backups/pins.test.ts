import {
  currentKey,
  newRepository,
  newRestore,
  repositoryRecords,
  restoreRecords,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { putRecord } from "../records/records.ts";
import { checkRemovable, isPinned, pinBackup } from "./pins.ts";

test.each([
  [{ phase: "loading" }, expect.stringContaining("a restore needs backup b1")],
  [{ phase: "failed", isIncomplete: true }, expect.stringContaining("a restore needs backup b1")],
  [{ phase: "failed" }, undefined],
  [{ phase: "loading", backupId: "b2" }, undefined],
])("the removal of a backup during a restore with %o", (restore, message) => {
  const api = new ControlCaller();
  api.change((tx) =>
    putRecord(tx, restoreRecords, "db", { ...newRestore, backupId: "b1", ...restore }),
  );
  expect(checkRemovable(api.store.view(), "b1")?.message).toEqual(message);
});

test.each([
  ["expired", false],
  ["kept", true],
])("the backup '%s' can be pinned: %s", (id, ok) => {
  const api = new ControlCaller();
  const repository = { ...newRepository, expiredIds: ["expired"] };
  api.change((tx) => putRecord(tx, repositoryRecords, currentKey, repository));
  expect(api.write((tx) => pinBackup(tx, { id, service: "db" })).ok).toBe(ok);
  expect(isPinned(api.store.view(), id)).toBe(ok);
});
