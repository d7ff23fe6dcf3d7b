import type { Entry } from "@swarmkit/raft";
import { expect, test } from "vitest";
import { replicaCodec } from "../../shell/manager/raft/replica-codec.ts";
import { aTask } from "../../testing/builders.ts";
import { toStoreAction } from "../store/actions.ts";
import { readPastChanges } from "./past-changes.ts";

const task = aTask({ id: "t1" });
const { encodeAction, encodeEntry, decodeEntry } = replicaCodec;

function entry(index: number, parts: Partial<Entry> = {}): Entry {
  const action = toStoreAction({ table: "task", kind: "create", object: task });
  const data = encodeEntry(BigInt(index), [encodeAction(action)]);
  return { index, term: 1, type: "normal", data, ...parts };
}

/** A log that reaches from entry 10 to entry 14 and gives two at a time. */
const entries = [10, 11, 12, 13, 14].map((index) => {
  if (index === 12) return entry(index, { type: "conf-change" });
  // What a leader begins its term with.
  return index === 13 ? entry(index, { data: new Uint8Array() }) : entry(index);
});
const log = {
  readApplied: (after: number) => {
    if (after > 14) return "ahead";
    return after < 9 ? "compacted" : entries.slice(after - 9, after - 7);
  },
} as const;

test("the log returns all changes since a version", () => {
  const indexes: number[] = [];
  const ends: (number | undefined)[] = [];
  for (let after: number | undefined = 9; after !== undefined;) {
    const past = readPastChanges(log, decodeEntry, after);
    if (!past.ok) expect.fail(past.message);
    indexes.push(...past.value.changes.map(({ index }) => index));
    expect(past.value.changes.every(({ events }) => events[0]?.object.id === "t1")).toBe(true);
    after = past.value.next;
    ends.push(after);
  }
  expect(indexes).toEqual([10, 11, 14]);
  expect(ends).toEqual([11, 13, 14, undefined]);
});

test("a compacted or future version is rejected with advice", () => {
  const refusalOf = (after: number) => {
    const past = readPastChanges(log, decodeEntry, after);
    return past.ok ? undefined : [past.code, past.message];
  };
  expect(refusalOf(3)).toEqual([
    "failed-precondition",
    "requested index is unavailable due to compaction: list the current objects, then watch from the current version",
  ]);
  expect(refusalOf(15)).toEqual([
    "unavailable",
    "this manager has not heard of version 15 yet; try again in a moment, or use another manager",
  ]);
});
