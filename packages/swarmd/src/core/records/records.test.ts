import { defineRecordKind } from "@swarmkit/spec/records";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { joinTokenRecords } from "./join-tokens.ts";
import { groupRecords } from "./node-groups.ts";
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

const deep = `{"a":${"[".repeat(50_000)}${"]".repeat(50_000)}}`;

test.each([
  ["state", groupRecords, "hibernating", "paused", "active", "active"],
  ["options", groupRecords, "a=b=c\nflag", { a: "b=c" }, { a: "1", b: "" }, "a=1\nb="],
  ["role", joinTokenRecords, "WITNESS", "WORKER", "MANAGER", "MANAGER"],
  ["labels", joinTokenRecords, '{"a":1}', { a: "1" }, { a: "2" }, '{"a":"2"}'],
  ["labels", joinTokenRecords, "{", {}, { a: "2" }, '{"a":"2"}'],
  ["labels", joinTokenRecords, deep, {}, { a: "2" }, '{"a":"2"}'],
])(
  "an unknown value of %s is read safely, and kept until it changes",
  (name, kind, text, read, next, nextText) => {
    const record = kind.read({ annotations: { labels: { [name]: text } } });
    expect(record[name]).toEqual(read);
    expect(kind.write("a", { ...record }).labels[name]).toBe(text);
    expect(kind.write("a", { ...record, [name]: next }).labels[name]).toBe(nextText);
  },
);

test.each([
  ["", []],
  ["a", ["a"]],
  ["b,,a", ["b", "", "a"]],
])("a list is stored as the label '%s'", (text, items) => {
  const kind = defineRecordKind("job", "", { items: [] });
  expect(kind.write("a", { items }).labels).toEqual({ items: text });
  expect(kind.read({ annotations: { labels: { items: text } } })).toEqual({ items });
  expect(kind.read({ annotations: { labels: {} } })).toEqual({ items: [] });
});
