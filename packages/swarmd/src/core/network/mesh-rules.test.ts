import { expect, test } from "vitest";
import { hostMeshScript, insideMeshScript } from "./mesh-rules.ts";
import type { SourceIpPlan } from "./mesh-source-ip.ts";

const port = { protocol: "tcp", published: 8080, target: 80, isSticky: false } as const;
const ports = [
  { ...port, tasks: ["10.0.0.5", "10.0.0.6"] },
  { ...port, published: 9090, tasks: [] },
];
const sourceIp: SourceIpPlan = {
  subnet: "10.0.0.0/24",
  tunnel: "vx4096",
  nodes: [{ mac: "02:42:0a:00:00:03", mark: 0x8003 }],
  elsewhere: [{ address: "10.0.0.6", mac: "02:42:0a:00:00:03" }],
  here: [
    { taskId: "t1", address: "10.0.0.5", hostAddress: "172.18.0.2", isAnswering: true },
    { taskId: "t4", address: "10.0.0.8", hostAddress: "172.18.0.3", isAnswering: false },
  ],
  ambiguous: ["10.0.0.0/24"],
};

/** The elements of a set or map of one table; undefined when it has none. */
function elementsOf(script: string, name: string): string | undefined {
  return new RegExp(`(?:set|map) ${name} \\{[^}]*elements = \\{ ([^}]*) \\}`).exec(script)?.[1];
}

test("a port routes to one of its tasks, and rejects connections if it has none", () => {
  const script = insideMeshScript({ ports, sourceIp: undefined });
  const choice = "numgen random mod 2 map { 0 : 10.0.0.5 . 80, 1 : 10.0.0.6 . 80 }";
  expect(script).toContain(`tcp dport 8080 dnat ip addr . port to ${choice}`);
  expect(script).toContain("tcp dport 9090 accept");
  expect(script).toContain(`iifname "host0" ct status dnat masquerade`);
});

test("tasks that can reply to clients directly keep the source IP, and others are masqueraded", () => {
  const inside = insideMeshScript({ ports, sourceIp });
  expect(elementsOf(inside, "here")).toBe("10.0.0.5");
  expect(elementsOf(inside, "elsewhere")).toBe("10.0.0.6");
  expect(elementsOf(inside, "nodes")).toBe("02:42:0a:00:00:03 : 32771");
  expect(inside).not.toContain("ct status dnat masquerade");
  // Those that do not answer yet are asked by the same way.
  const host = hostMeshScript({ ports, sourceIp });
  expect(elementsOf(host, "tasks")).toBe("10.0.0.5 : 172.18.0.2, 10.0.0.8 : 172.18.0.3");
  expect(elementsOf(host, "called")).toBe("10.0.0.5, 10.0.0.8");
  expect(elementsOf(host, "ports")).toBe("tcp . 8080, tcp . 9090");
});

test("disabling source IP preservation removes its rules", () => {
  const script = insideMeshScript({ ports, sourceIp: undefined });
  expect(script).toContain("delete table bridge swarmkit-mesh");
  expect(script).not.toContain("table bridge swarmkit-mesh {");
});

test("TCP flags are matched in the syntax that nftables 0.9.8 accepts", () => {
  expect(insideMeshScript({ ports, sourceIp })).toContain("tcp flags & (syn|rst) == syn");
});

test("a large range of ports shares one chain, and other ports keep their own", () => {
  const range = Array.from({ length: 10_000 }, (_, index) => ({
    ...port,
    published: 20_000 + index,
    target: 10_000 + index,
    tasks: ["10.0.0.7"],
  }));
  const script = insideMeshScript({ ports: [...ports, ...range], sourceIp: undefined });
  expect(script.match(/(?<=chain )tcp-\d+/g)).toEqual(["tcp-8080", "tcp-9090", "tcp-20000"]);
  expect(script.match(/ map \{/g)).toHaveLength(3);
  expect(script).toContain("map { 0 : 10.0.0.7 } : tcp dport map { 20000 : 10000, 20001 : 10001,");
});
