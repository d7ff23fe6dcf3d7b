import {
  currentKey,
  newRecovery,
  newRestore,
  recoveryRecords,
  restoreRecords,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { findRecord, putRecord } from "../records/records.ts";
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
      putRecord(tx, restoreRecords, "db", { ...newRestore, phase: "failed", isRecovery });
      resumeRecovery({}, tx);
    });
    const view = api.store.view();
    const records = [
      findRecord(view, recoveryRecords, currentKey),
      findRecord(view, restoreRecords, "db"),
    ];
    expect(records.map(({ phase }) => phase)).toEqual(phases);
  },
);

test("only a recovered swarm can resume a recovery", () => {
  const outcome = new ControlCaller().write((tx) => resumeRecovery({}, tx));
  expect(outcome.message).toBe("this swarm was not built from a recovery kit");
});
