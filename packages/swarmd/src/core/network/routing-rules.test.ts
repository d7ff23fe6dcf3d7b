import { expect, test } from "vitest";
import { changeRoutingRules, type ShownRule } from "./routing-rules.ts";

const all = { hasMesh: true, hasTunnel: true };
const meshRule = "fwmark 0x00800000/0x00800000 lookup 29547";

function listing(...rules: readonly ShownRule[]): readonly ShownRule[] {
  const linux = [
    { priority: 0, table: "local" },
    { priority: 32_766, table: "main" },
  ];
  return [...linux, ...rules].sort((left, right) => left.priority - right.priority);
}

function blockAt(first: number): readonly ShownRule[] {
  const rules = [
    { table: "29550" },
    { fwmark: "0xd0c4e3", goto: first + 4 },
    { iif: "sk-ing", goto: first + 4 },
    { fwmark: "0x800000", table: "29547" },
    {},
  ];
  return rules.map((rule, index) => ({ ...rule, priority: first + index, protocol: "83" }));
}

test("the previous release's rules are deleted after new ones that do not end at the main table", () => {
  const old = listing(
    { priority: 997, fwmark: "0xd0c4e3", table: "main" },
    { priority: 998, table: "29550" },
    { priority: 999, iif: "sk-ing", table: "main" },
    { priority: 1000, fwmark: "0x800000", table: "29547" },
  );
  expect(changeRoutingRules(old, all)).toEqual([
    "rule add pref 1001 nop protocol 83",
    "rule add pref 998 fwmark 0xd0c4e3 goto 1001 protocol 83",
    "rule add pref 999 iif sk-ing goto 1001 protocol 83",
    `rule add pref 1000 ${meshRule} protocol 83`,
    "rule add pref 997 ipproto udp dport 789 lookup 29550 protocol 83",
    `rule del pref 1000 ${meshRule}`,
    "rule del pref 997 fwmark 0xd0c4e3 lookup main",
    "rule del pref 998 ipproto udp dport 789 lookup 29550",
    "rule del pref 999 iif sk-ing lookup main",
  ]);
});

test.each([
  ["Tailscale's", [{ priority: 5270, table: "52" }], 997],
  ["wg-quick's", [995, 996].map((priority) => ({ priority, table: "51820" })), 990],
  ["one inside the usual block", [{ priority: 1000, table: "100" }], 995],
  ["one that leaves no room", [{ priority: 3, table: "100" }], 997],
  [
    "a later rule for local addresses",
    [9, 100].map((priority) => ({ priority, table: "local" })),
    997,
  ],
])("next to %s, the block settles at its priority", (_, foreign, first) => {
  expect(changeRoutingRules(listing(...foreign), all)).toContain(
    `rule add pref ${first + 3} ${meshRule} protocol 83`,
  );
  expect(changeRoutingRules(listing(...foreign, ...blockAt(first)), all)).toEqual([]);
});

test("removal keeps the administrator's rule for the mesh's interface", () => {
  const shown = listing(...blockAt(997), { priority: 2000, iif: "sk-ing", table: "main" });
  const lines = changeRoutingRules(shown, { hasMesh: false, hasTunnel: false });
  expect(lines.map((line) => /^rule del pref (\d+)/.exec(line)?.[1])).toEqual([
    "1000",
    "997",
    "998",
    "999",
    "1001",
  ]);
});
