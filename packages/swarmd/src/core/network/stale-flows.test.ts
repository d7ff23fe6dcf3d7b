import { expect, test } from "vitest";
import {
  canStrandFlows,
  findMaskedBackends,
  findStaleFlows,
  hostTranslations,
  networkTranslations,
  type Translations,
} from "./stale-flows.ts";

const port = { protocol: "udp", published: 5514, target: 514, isSticky: false } as const;
const virtualIp = "10.0.1.2";

function serviceOf(...targets: readonly string[]): Translations {
  const balancers = [{ address: virtualIp, targets, isSticky: false }];
  return networkTranslations({ id: "back", balancers }, undefined, "udp");
}

/** Of flows as "ADDRESS PORT BACKEND", the stale ones. */
function staleOf(translations: Translations, flows: readonly string[]): readonly string[] {
  const lines = flows.map((flow) => {
    const [address, dport, backend] = flow.split(" ");
    const original = `src=192.0.2.9 dst=${address} sport=40000 dport=${dport}`;
    return `udp      17 29 ${original} [UNREPLIED] src=${backend} dst=192.0.2.9 sport=514 dport=40000 mark=0 use=1\n`;
  });
  const stale = findStaleFlows(lines.join(""), translations, new Set(["192.0.2.1"]));
  return stale.map((flow) => `${flow.address} ${flow.port} ${flow.backend}`);
}

test("a backend is masqueraded when it sees the node instead of a client that it could answer", () => {
  const line = (client: string, backend: string, replyTo: string) =>
    `udp      17 29 src=${client} dst=169.254.254.2 sport=4 dport=5514 [UNREPLIED] src=${backend} dst=${replyTo} sport=514 dport=4 mark=0\n`;
  const listing =
    line("192.0.2.9", "10.0.0.5", "10.0.0.3") +
    line("192.0.2.9", "10.0.0.6", "192.0.2.9") +
    line("172.18.0.2", "10.0.0.7", "10.0.0.3");
  expect([...findMaskedBackends(listing, ["172.18.0.0/16"])]).toEqual(["10.0.0.5"]);
});

test("a flow to a virtual IP is stale unless a current task answers it", () => {
  const stale = ["10.0.1.2 514 10.0.1.4", "10.0.1.2 514 10.0.1.2", "10.0.1.9 514 10.0.1.5"];
  const current = ["10.0.1.2 514 10.0.1.5", "10.0.1.4 514 10.0.1.4"];
  expect(staleOf(serviceOf("10.0.1.5"), [...stale, ...current, ...stale])).toEqual(stale);
});

test("a flow stays with the last task while it drains", () => {
  expect(staleOf(serviceOf(), ["10.0.1.2 514 10.0.1.4"])).toEqual([]);
});

test("in the mesh, each published port has its own tasks", () => {
  const ports = [
    { ...port, tasks: ["10.0.0.5"] },
    { ...port, published: 53, tasks: ["10.0.0.6"] },
    { ...port, protocol: "tcp", tasks: ["10.0.0.6"] },
  ] as const;
  const mesh = networkTranslations({ id: "in", balancers: [] }, { networkId: "in", ports }, "udp");
  const flows = ["5514 10.0.0.6", "5514 10.0.0.5", "53 10.0.0.6"].map(
    (to) => `169.254.254.2 ${to}`,
  );
  expect(staleOf(mesh, flows)).toEqual(flows.slice(0, 1));
});

test("an unanswered TCP handshake is stale once its task has left the virtual IP or the port", () => {
  const [kept, lost] = ["10.0.0.5", "10.0.0.8"];
  const balancers = [{ address: virtualIp, targets: [kept], isSticky: false }];
  const ports = [
    { ...port, protocol: "tcp", tasks: [kept] },
    { ...port, tasks: [lost] },
  ] as const;
  const translations = networkTranslations(
    { id: "in", balancers },
    { networkId: "in", ports },
    "tcp",
  );
  const line = (address: string, backend: string) =>
    `tcp      6 100 SYN_SENT src=192.0.2.4 dst=${address} sport=58290 dport=5514 [UNREPLIED] src=${backend} dst=192.0.2.4 sport=514 dport=58290 mark=0 use=1\n`;
  const frontends = [virtualIp, "169.254.254.2"];
  const translated = frontends.map((address) => line(address, kept) + line(address, lost));
  expect(findStaleFlows(translated.join("") + line(lost, lost), translations, new Set())).toEqual(
    frontends.map((address) => ({ address, port: 5514, backend: lost })),
  );
});

test("in the host, flows follow ports that are published or removed, and others are left alone", () => {
  const stale = [
    "192.0.2.1 5514 192.0.2.1",
    "127.0.0.1 5514 127.0.0.1",
    "192.0.2.1 53 169.254.254.2",
  ];
  const others = [
    "192.0.2.1 5514 169.254.254.2",
    "192.0.2.7 5514 192.0.2.7",
    "192.0.2.1 99 172.17.0.2",
  ];
  expect(staleOf(hostTranslations([{ ...port, tasks: [] }]), [...stale, ...others])).toEqual(stale);
});

test.each([
  ["loses a task", serviceOf("a", "b"), serviceOf("a"), true],
  ["gets its first task", serviceOf(), serviceOf("a"), true],
  ["is created", { frontends: [] }, serviceOf("a"), true],
  ["is removed", serviceOf(), { frontends: [] }, true],
  ["gets another task", serviceOf("a"), serviceOf("a", "b"), false],
  ["loses its last task", serviceOf("a"), serviceOf(), false],
])("whether flows are read when a service %s", (_, before, after, expected) => {
  expect(canStrandFlows(before, after)).toBe(expected);
});
