import { expect, test } from "vitest";
import { readFilters } from "./filters.ts";
import { toDataFilters, toNodeFilters, toServiceFilters, toTaskFilters } from "./list-filters.ts";

function filtersOf(words: Readonly<Record<string, readonly string[]>>) {
  const outcome = readFilters(JSON.stringify(words));
  if (!outcome.ok) throw new Error(outcome.message);
  return outcome.value;
}

test("services are filtered by name prefix, and plugin services are hidden", () => {
  const filters = toServiceFilters(filtersOf({ name: ["web"], label: ["a=b"] }));
  const common = { namePrefixes: ["web"], idPrefixes: [], labels: { a: "b" } };
  expect(filters).toEqual({ ...common, runtimes: ["container"] });
  expect(toServiceFilters(filtersOf({ runtime: ["plugin"] })).runtimes).toEqual(["plugin"]);
});

test("secrets and configs have exact names, too", () => {
  const filters = toDataFilters(filtersOf({ names: ["key"], id: ["a"] }));
  expect(filters).toEqual({ names: ["key"], idPrefixes: ["a"], namePrefixes: [], labels: {} });
});

test("nodes have two kinds of labels", () => {
  const words = { label: ["os=x"], "node.label": ["disk"], role: ["manager"] };
  expect(toNodeFilters(filtersOf({ ...words, membership: ["pending"] }))).toMatchObject({
    ok: true,
    value: {
      labels: { os: "x" },
      nodeLabels: { disk: "" },
      roles: ["MANAGER"],
      memberships: ["PENDING"],
    },
  });
});

test("tasks can be filtered by whether they are up to date", () => {
  const words = { service: ["id1"], "desired-state": ["running"], "_up-to-date": ["true"] };
  expect(toTaskFilters(filtersOf(words))).toMatchObject({
    ok: true,
    value: { serviceIds: ["id1"], nodeIds: [], desiredStates: ["RUNNING"], upToDate: true },
  });
  expect(toTaskFilters(filtersOf({}))).toMatchObject({ value: { upToDate: false } });
});

test("invalid filter values give the error messages that clients match", () => {
  const refusals = [
    toNodeFilters(filtersOf({ role: ["boss"] })),
    toNodeFilters(filtersOf({ membership: ["none"] })),
    toTaskFilters(filtersOf({ "desired-state": ["happy"] })),
  ];
  const messages = refusals.map((refusal) =>
    refusal.ok ? "" : `${refusal.code} ${refusal.message}`,
  );
  expect(messages).toEqual([
    "unknown Invalid role filter: 'boss'",
    "unknown Invalid membership filter: 'none'",
    "unknown Invalid desired-state filter: 'happy'",
  ]);
});
