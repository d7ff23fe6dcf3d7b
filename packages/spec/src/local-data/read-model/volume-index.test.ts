import { expect, test } from "vitest";
import { aCopy, aDatabase, aRecord } from "../../records/testing/objects.ts";
import { toSwarmState } from "../../swarm-state.ts";
import { slotRecords } from "../records.ts";
import { findVolumeLoss, listVolumeOwners } from "./volume-index.ts";

const swarmWith = (...resource) => toSwarmState({ resource, service: [aDatabase()] });
const slotWith = (volume, serviceId = "db") =>
  aRecord(slotRecords, "db.1", { serviceId, slot: 1, nodeId: "a", volumes: [volume] });
const left = aCopy("a", { state: "outdated" });
const moved = aCopy("b", { generation: 2 });
const written = { serviceId: "db", writer: "db.1" };
const separate = [
  aCopy("a", { ...written, dataId: "drill" }),
  aCopy("b", written),
  aRecord(slotRecords, "db.1", { serviceId: "db", slot: 1, nodeId: "b", volumes: ["data"] }),
];

test.each([
  ["a replica's separate copy", separate, {}, "it holds the only copy of its data"],
  ["such a copy without files", separate, { hasFiles: false }, undefined],
  ["a slot's unindexed volume", [slotWith("data")], {}, "it holds the current data of db.1"],
  ["a removed service's empty volume", [slotWith("data", "gone")], {}, undefined],
  ["an unknown volume with files", [], { hasFiles: true }, "it holds the only copy of its data"],
  ["a missing copy", [aCopy("a", { presence: "missing" })], {}, undefined],
  ["a remote volume", [aCopy("a", { state: "remote" })], {}, undefined],
  ["an unused copy without files", [aCopy("a")], { hasFiles: false }, undefined],
  ["a copy that a move has left", [left, moved], {}, undefined],
  [
    "such a copy after a write",
    [left, moved],
    { isModified: true },
    "it has been written to since its data was moved",
  ],
  [
    "such a copy while its successor is down",
    [left, moved],
    { isUp: (id) => id !== "b" },
    "no node that is up has the current copy of its data",
  ],
  [
    "an older copy that no move has ended",
    [aCopy("a"), moved],
    {},
    "it may have writes that the current copy lacks",
  ],
])("what removing %s loses", (_, records, evidence, loss) => {
  const place = { name: "data", nodeId: "a" };
  expect(findVolumeLoss(swarmWith(...records), place, { isUp: () => true, ...evidence })).toBe(
    loss,
  );
});

test.each([
  ["{{.Service.Name}}.{{ .Task.Slot }}", "db.1", true],
  ["{{.Service.Name}}.{{ .Task.Slot }}", "db.2", false],
  ["{{.Service.Name}}.{{ .Task.Slot }}", "db-1", false],
  ["data-{{.Node.Hostname}}", "data-any", true],
  ["data-{{.Node.Hostname}}", "logs-any", false],
])("a slot with %s owns %s: %s", (source, volume, owns) => {
  const owners = listVolumeOwners(swarmWith(slotWith(source)), volume);
  expect(owners.map(([key]) => key)).toEqual(owns ? ["db.1"] : []);
});

test("removing a staging volume loses nothing, even if it has files", () => {
  const place = { name: "data.incoming-0123abcd", nodeId: "a" };
  expect(findVolumeLoss(swarmWith(), place, { isUp: () => true, hasFiles: true })).toBeUndefined();
});
