import {
  currentKey,
  isRestoreActive,
  isRestoreWatched,
  newRecovery,
  newRestore,
  recoveryRecords,
  restoreRecords,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { findRecord, putRecord } from "../../records/records.ts";
import { resumeRecovery } from "./recovery.ts";

test.each([
  [{ phase: "joining" }, true, ["placing", "failed"]],
  [{ phase: "done" }, true, ["data", "waiting"]],
  [{ phase: "done" }, false, ["done", "failed"]],
  [{ phase: "done", imagesError: "no space" }, true, ["images", "waiting"]],
])(
  "resuming %o with a failed restore (its own: %s) leads to %j",
  (recovery, isRecovery, phases) => {
    const api = new ControlCaller();
    api.change((tx) => {
      putRecord(tx, recoveryRecords, currentKey, { ...newRecovery, ...recovery });
      putRecord(tx, restoreRecords, "db", {
        ...newRestore,
        phase: "failed",
        isRecovery,
        isIncomplete: true,
      });
      resumeRecovery({}, tx, { now: 0 });
    });
    const view = api.store.view();
    const records = [
      findRecord(view, recoveryRecords, currentKey),
      findRecord(view, restoreRecords, "db"),
    ];
    expect(records.map(({ phase }) => phase)).toEqual(phases);
  },
);

function resume(restore: object, keptCopies: readonly string[] = []) {
  const api = new ControlCaller();
  api.change((tx) => {
    putRecord(tx, recoveryRecords, currentKey, { ...newRecovery, phase: "done" });
    putRecord(tx, restoreRecords, "db", {
      ...newRestore,
      phase: "failed",
      isRecovery: true,
      ...restore,
    });
    resumeRecovery({ keptCopies }, tx, { now: 5000 });
  });
  return findRecord(api.store.view(), restoreRecords, "db");
}

test("a service that has not stayed up is watched again, and keeps the data that it has now", () => {
  const restore = resume({ releasedAt: 1000, error: "the service does not stay up" });
  expect([isRestoreWatched(restore), isRestoreActive(restore)]).toEqual([true, false]);
  expect(restore).toMatchObject({ releasedAt: 5000, error: "" });
});

test("a surviving copy stays chosen once another copy of its name has been filled", () => {
  const { survivors } = resume(
    {
      isIncomplete: true,
      heldVolumes: ["a", "b", "c"],
      loadedVolumes: ["a/node-2"],
      survivors: ["a/node-1", "b/node-1"],
    },
    ["c/node-1"],
  );
  expect(survivors).toEqual(["a/node-1", "c/node-1"]);
});

test("only a recovered swarm can resume a recovery", () => {
  const outcome = new ControlCaller().write((tx) => resumeRecovery({}, tx, { now: 0 }));
  expect(outcome.message).toBe("this swarm was not built from a recovery kit");
});
