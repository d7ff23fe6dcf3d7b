import { newRestore, restoreRecords } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { listRecords } from "../../records/records.ts";
import { removeLoader } from "./restore-dumps.ts";
import { beginLoad, findNextAction, finishRestore } from "./restore-steps.ts";

test.each([
  ["waiting", []],
  ["replacing", [{ name: "data", isCertain: false }]],
])("a restore that a leader of 0.5.0 has left %s may have replaced %j", (phase, kept) => {
  const restore = { ...newRestore, phase, heldVolumes: ["data"], isIncomplete: true, savedAt: 1 };
  expect(beginLoad(restore).kept).toMatchObject(kept);
});

test("the end of a restore does not bring back a record that was removed with its service", () => {
  const api = new ControlCaller();
  api.change((tx) => removeLoader(tx, "db"));
  api.change((tx) => finishRestore(tx, "db", { error: "the service has been removed" }));
  expect(listRecords(api.store.view(), restoreRecords).size).toBe(0);
});

test("a new leader loads the data again if the node of the next swap has left the swarm", () => {
  const steps = [{ state: "ready", nodeId: "removed" }];
  const restore = { ...newRestore, ...beginLoad(newRestore), steps };
  expect(findNextAction(new ControlCaller().store.view(), restore, true)).toEqual({ kind: "load" });
});
