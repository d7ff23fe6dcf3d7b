import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { checkRecords } from "../backups/checks.ts";
import {
  isRestoreActive,
  recoveryRecords,
  restoreRecords,
  statusRecords,
} from "../backups/records.ts";
import { findCurrentCopies } from "../local-data/read-model/current-copies.ts";
import { copyLeaseRecords, isMoveOver, moveRecords } from "../local-data/records.ts";
import type { RecordKind } from "./record-kind.ts";
import { copyRecords } from "./volume-copies.ts";

function read<T>(kind: RecordKind<T>, labels: Record<string, string>): T {
  return kind.read(getCodec("Resource").create({ annotations: { labels } }));
}

test.each([
  ["phase", "unknown", moveRecords],
  ["phase", "unknown", restoreRecords],
  ["phase", "unknown", recoveryRecords],
  ["phase", "idle", checkRecords],
  ["state", "discarded", copyRecords],
  ["presence", "reported", copyRecords],
  ["operation", "import", copyLeaseRecords],
])("a later release's %s is read as %s, and stays stored (%#)", (field, value, kind) => {
  const record = read(kind, { [field]: "later" });
  expect(record[field]).toBe(value);
  expect(kind.write("key", { ...record }).labels[field]).toBe("later");
});

test("a move in a later release's phase is not over, and such a restore is not run", () => {
  expect(isMoveOver(read(moveRecords, { phase: "later" }))).toBe(false);
  expect(isRestoreActive(read(restoreRecords, { phase: "later" }))).toBe(false);
});

test("a copy in a later release's state is awaited, but not used", () => {
  const copy = read(copyRecords, { state: "later", dataId: "rows", nodeId: "a" });
  expect(findCurrentCopies([copy], () => true)).toMatchObject([{ record: copy, onNodes: [] }]);
});

test.each([
  ["sizes", '{"/db.1.dump":5000,"/db.1/data.tar":0}', statusRecords],
  ["sizes", '{ "a": "later" }', statusRecords],
  ["dataIds", '{"data/1":"rows"}', statusRecords],
  ["formerNodes", '[{"id":"a","hostname":"b","labels":{"c":"d"},"later":1}]', recoveryRecords],
  ["formerNodes", "{", recoveryRecords],
])("%s keeps the text %s", (field, text, kind) => {
  expect(kind.write("key", read(kind, { [field]: text })).labels[field]).toBe(text);
});
