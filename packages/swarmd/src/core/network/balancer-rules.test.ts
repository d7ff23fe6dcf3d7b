import { expect, test } from "vitest";
import { balancerScript } from "./balancer-rules.ts";

const web = { address: "10.0.1.9", targets: ["10.0.1.5", "10.0.1.6"], isSticky: false };
const before = { balancers: [web], localAddresses: ["10.0.1.5"], version6Address: undefined };

test("no commands are generated when nothing changes", () => {
  expect(balancerScript(before, before)).toBe("");
});

test("the table is recreated when its current state is unknown", () => {
  const script = balancerScript(undefined, before);
  expect(script).toContain("delete table ip swarmkit\ntable ip swarmkit {\n");
  const choice = "numgen random mod 2 map { 0 : 10.0.1.5, 1 : 10.0.1.6 }";
  expect(script).toContain(
    `add rule ip swarmkit to-10.0.1.9 meta l4proto { tcp, udp, sctp } dnat to ${choice}\n`,
  );
});

test("a change of one service touches no other", () => {
  const db = { address: "10.0.1.8", targets: ["10.0.1.7"], isSticky: false };
  const after = { ...before, balancers: [db, { ...web, targets: [] }] };
  expect(balancerScript({ ...before, balancers: [db, web] }, after).split("\n")).toEqual([
    "delete element ip swarmkit targets { 10.0.1.9 }",
    "flush chain ip swarmkit to-10.0.1.9",
    "delete chain ip swarmkit to-10.0.1.9",
    "add element ip swarmkit deserted { 10.0.1.9 }",
    "",
  ]);
});

test("IPv6 has a table of its own", () => {
  const address = "fd00:1::a00:109";
  const targets = ["fd00:1::a00:105"];
  const dual = {
    balancers: [web, { address, targets, isSticky: false }],
    localAddresses: ["10.0.1.5", ...targets],
    version6Address: "fd00:1::a00:102/64",
  };
  const lines = balancerScript(undefined, dual).split("\n");
  expect(lines).toContain(
    `add element ip6 swarmkit targets { ${address} : goto to-fd00-1--a00-109 }`,
  );
  expect(lines).toContain(`add element ip6 swarmkit selves { ${targets[0]} . ${targets[0]} }`);
  expect(lines.filter((line) => line.includes("ip swarmkit") && line.includes("fd00"))).toEqual([]);
});

test("a sticky service selects its backend by source IP", () => {
  const sticky = { ...before, balancers: [{ ...web, isSticky: true }] };
  expect(balancerScript(before, sticky)).toBe(
    "flush chain ip swarmkit to-10.0.1.9\n" +
      "add rule ip swarmkit to-10.0.1.9 meta l4proto { tcp, udp, sctp } dnat to " +
      "jhash ip saddr mod 2 map { 0 : 10.0.1.5, 1 : 10.0.1.6 }\n",
  );
});
