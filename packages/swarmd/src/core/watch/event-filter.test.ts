import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, SelectBy, WatchRequestWatchEntry } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import type { Change } from "../store/actions.ts";
import { compileFilter } from "./event-filter.ts";

const web = aService({
  id: "abc",
  spec: { annotations: { name: "Web", indices: [{ key: "team", val: "shop-1" }] } },
});
const task = aTask({ id: "t1", serviceId: "abc", slot: 2, nodeId: "n1" });
const node = aNode({ id: "n1", role: "MANAGER" });
const gpu = getCodec("Resource").create({ id: "r1", kind: "gpu" });

const created: Readonly<Record<string, Change>> = {
  service: { table: "service", kind: "create", object: web },
  task: { table: "task", kind: "create", object: task },
  node: { table: "node", kind: "create", object: node },
  gpu: { table: "resource", kind: "create", object: gpu },
};

function entry(parts: DeepPartial<WatchRequestWatchEntry>): WatchRequestWatchEntry {
  return { kind: "task", action: 7, filters: [], ...parts } as WatchRequestWatchEntry;
}

function passes(entries: readonly WatchRequestWatchEntry[], change: Change): boolean {
  const filter = compileFilter(entries);
  if (!filter.ok) expect.fail(filter.message);
  return filter.value(change);
}

test("of several entries one must match, in its kind and its actions", () => {
  const entries = [entry({ kind: "task", action: 1 }), entry({ kind: "node", action: 2 + 4 })];
  const kinds = ["create", "update", "remove"] as const;
  const change = (table: "task" | "node", kind: Change["kind"]): Change =>
    ({ table, kind, object: table === "task" ? task : node }) as Change;
  const told = (table: "task" | "node") =>
    kinds.filter((kind) => passes(entries, change(table, kind)));
  expect(told("task")).toEqual(["create"]);
  expect(told("node")).toEqual(["update", "remove"]);
  expect(passes(entries, created["service"] as Change)).toBe(false);
});

test("a kind that is not a built-in table selects resources of that kind", () => {
  expect(passes([entry({ kind: "gpu" })], created["gpu"] as Change)).toBe(true);
  expect(passes([entry({ kind: "resource" })], created["gpu"] as Change)).toBe(false);
});

const conditions: readonly [string, SelectBy, SelectBy][] = [
  ["service", { id: "abc" }, { id: "ab" }],
  ["service", { idPrefix: "ab" }, { idPrefix: "b" }],
  ["service", { name: "web" }, { name: "we" }],
  ["service", { namePrefix: "WE" }, { namePrefix: "eb" }],
  [
    "service",
    { custom: { kind: "", index: "team", value: "shop-1" } },
    { custom: { kind: "", index: "team", value: "shop" } },
  ],
  [
    "service",
    { customPrefix: { kind: "", index: "team", value: "shop" } },
    { customPrefix: { kind: "", index: "crew", value: "shop" } },
  ],
  ["task", { serviceId: "abc" }, { serviceId: "abd" }],
  ["task", { nodeId: "n1" }, { nodeId: "n2" }],
  ["task", { slot: { serviceId: "abc", slot: 2 } }, { slot: { serviceId: "abd", slot: 2 } }],
  ["task", { desiredState: "RUNNING" }, { desiredState: "SHUTDOWN" }],
  ["task", { name: "web.2.t1" }, { name: "web.1.t1" }],
  ["node", { role: "MANAGER" }, { role: "WORKER" }],
  ["node", { membership: "ACCEPTED" }, { membership: "PENDING" }],
];

test.each(conditions)("%s by %j, not by %j", (kind, fits, fitsNot) => {
  const change = created[kind] as Change;
  const other = "id" in fits || "idPrefix" in fits ? { name: "other" } : { id: "other" };
  expect(passes([entry({ kind, filters: [fits] })], change)).toBe(true);
  expect(passes([entry({ kind, filters: [fitsNot] })], change)).toBe(false);
  expect(passes([entry({ kind, filters: [fits, other] })], change)).toBe(false);
});

describe("invalid filters", () => {
  const refused: readonly [string, readonly WatchRequestWatchEntry[], string][] = [
    ["nothing", [], "no object kind was specified"],
    ["too much", new Array(101).fill(entry({})), "the request has 101 entries; the limit is 100"],
    ["no kind", [entry({ kind: "" })], "an entry has no object kind"],
    ["no action", [entry({ action: 0 })], "invalid action mask 0"],
    ["an unknown action", [entry({ action: 9 })], "invalid action mask 9"],
    ["no condition", [entry({ filters: [{}] })], "each filter must have exactly one condition"],
    [
      "a condition that the kind does not know",
      [entry({ kind: "service", filters: [{ nodeId: "n1" }] })],
      "service objects cannot be filtered by nodeId",
    ],
    [
      "a condition that SwarmKit ignores",
      [entry({ filters: [{ referencedNetworkId: "net" }] })],
      "task objects cannot be filtered by referencedNetworkId",
    ],
    [
      "two conditions on one thing",
      [entry({ filters: [{ id: "a" }, { idPrefix: "b" }] })],
      "task objects are filtered by id twice",
    ],
  ];
  test.each(refused)("%s", (_, entries, why) => {
    const filter = compileFilter(entries);
    expect(filter).toMatchObject({ ok: false, code: "invalid-argument" });
    expect(filter.ok ? "" : filter.message).toContain(why);
  });
});
