import { getCodec } from "@swarmkit/proto";
import { newBackupStatus, statusRecords, swarmKey } from "@swarmkit/spec/backups";
import { directoryRecords } from "@swarmkit/spec/directories";
import { expect, test } from "vitest";
import { aService } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { putRecord } from "../../records/records.ts";
import { findSavedServices } from "./saved-services.ts";

const aBackup = (id: string, second: number, fields = {}) =>
  getCodec("BackupEntry").create({ id, service: "web", timeMs: second * 1000, ...fields });

/** A backup of the swarm, in which `web` has a latest backup and a directory. */
function aState(second, { createdSecond = 1, backupId = "", identity = "", lineage = "" } = {}) {
  const api = new ControlCaller({ now: createdSecond * 1000 }).add("service", aService());
  const directory = directoryRecords.read(getCodec("Resource").create({}));
  api.change((tx) => {
    putRecord(tx, statusRecords, "web", { ...newBackupStatus, backupId });
    putRecord(tx, directoryRecords, "web.1", {
      ...directory,
      service: "web",
      identity,
      isWritable: true,
    });
  });
  return {
    ...aBackup(`state-${second}`, second, { service: swarmKey, lineage }),
    state: api.store.view(),
  };
}

function find(complete, backupId = "") {
  const request = getCodec("RecreateServicesRequest").create({ name: "web", backupId });
  const search = findSavedServices(request, { complete }, new ControlCaller().store.view());
  let step = search.next();
  while (!step.done) step = search.next(step.value.state);
  return step.value;
}

test.each([
  ["", { data: { id: "own" }, source: { id: "state-11" } }],
  ["foreign", { data: { id: "foreign" }, source: { id: "state-21" } }],
])("only an ID selects the data and the spec of another lineage (%j)", (backupId, member) => {
  const other = { lineage: "other" };
  const backups = [
    aBackup("own", 10),
    aState(11),
    aBackup("foreign", 20, other),
    aState(21, other),
  ];
  expect(find(backups, backupId).value).toMatchObject({ members: [member], warnings: [] });
});

test("an unknown ID is refused", () => {
  expect(find([aBackup("data", 10), aState(11)], "typo").message).toBe(
    "web has no backup with the ID typo",
  );
});

test.each([
  ["no backup of the swarm follows it", [aState(5), aBackup("data", 10)], "state-5"],
  [
    "the next one has a younger service",
    [aBackup("data", 10), aState(30, { createdSecond: 20 })],
    "state-30",
  ],
])("data is restored with a warning about its spec if %s", (_, backups, id) => {
  expect(find(backups, "data").value).toMatchObject({
    members: [{ data: { id: "data" }, source: { id } }],
    warnings: [expect.stringContaining(`so those of backup ${id} may not match it`)],
  });
});

test.each([
  ["the same", { backupId: "before", identity: "local:a" }, false],
  ["another", { backupId: "before", identity: "local:b" }, true],
  ["an unknown", { backupId: "older", identity: "local:a" }, true],
])(
  "a predecessor's backup is offered unless its data has stayed: %s directory",
  (_, earlier, isOffered) => {
    const later = { createdSecond: 20, backupId: "after", identity: "local:a" };
    const backups = [
      aBackup("before", 10),
      aState(11, earlier),
      aBackup("after", 30),
      aState(31, later),
    ];
    expect(find(backups).value.warnings).toEqual(
      isOffered ? [expect.stringContaining("use --id before")] : [],
    );
  },
);
