// Each history first decides which sockets accept outside clients, and then writes a store that describes them.
import { getCodec } from "@swarmkit/proto";
import type { PortConfig, Task } from "@swarmkit/proto/types";
import { withNodeAddresses, withTakenPorts } from "@swarmkit/spec/overlay";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { createPrng, type Prng } from "../lib/prng.ts";
import { Authority } from "./authority.ts";

const origin = "swarm.internal";
const ingress = getCodec("Network").create({
  id: "in",
  spec: { annotations: { name: "ingress" }, ingress: true },
});
const pick = <const T>(prng: Prng, ...items: readonly T[]): T =>
  items[Math.floor(prng() * items.length)] as T;

function addNode(store: ComponentHarness, prng: Prng, number: number) {
  const id = `n${number}`;
  const flaw = pick(
    prng,
    "",
    "",
    "",
    "unknown",
    "down",
    "pending",
    "no address",
    "no overlay",
    "no ingress",
    "taken",
    "nat",
    "drained",
  );
  const address =
    flaw === "nat" ? "198.51.100.1" : pick(prng, `192.0.2.${number}`, `2001:db8::${number}`);
  const plugins = flaw === "no overlay" ? [] : [{ type: "Network", name: "overlay" }];
  const taken = new Map(flaw === "taken" ? [["8000/tcp", "sshd"]] : []);
  const engine = withTakenPorts({ engineVersion: "28", labels: {}, plugins }, taken);
  const state = flaw === "down" ? "DOWN" : flaw === "unknown" ? "UNKNOWN" : "READY";
  store.create(
    "node",
    aNode({
      id,
      spec: {
        membership: flaw === "pending" ? "PENDING" : "ACCEPTED",
        availability: flaw === "drained" ? "DRAIN" : "ACTIVE",
      },
      status: { state, addr: flaw === "no address" ? "" : address },
      description: { engine: withNodeAddresses(engine, { hostAddresses: [`192.0.2.${number}`] }) },
      attachments: flaw === "no ingress" ? [] : [{ network: ingress }],
    }),
  );
  return {
    id,
    address,
    flaw,
    isAlive: !/down|pending/.test(flaw),
    isReachable: !/down|pending|no address|nat/.test(flaw),
  };
}

type Machine = ReturnType<typeof addNode>;

function aPort(prng: Prng, number: number) {
  const publishMode = pick(prng, "INGRESS", "HOST");
  const isDynamic = publishMode === "HOST" && number === 1 && prng() < 0.5;
  const config: PortConfig = {
    name: pick(prng, "", "HTTP", "admin", "a.b"),
    protocol: pick(prng, "TCP", "TCP", "UDP"),
    targetPort: pick(prng, 80, 81),
    publishedPort: isDynamic ? 0 : 8000 + number,
    publishMode,
  };
  return {
    config,
    isLoopback: publishMode === "HOST" && prng() < 0.3,
    open: [] as [Machine, number][],
  };
}

type Port = ReturnType<typeof aPort>;

/** Returns whether the task accepts connections. */
function addTask(
  store: ComponentHarness,
  prng: Prng,
  ids: Pick<Task, "id" | "serviceId">,
  node: Machine,
  ports: readonly Port[],
): boolean {
  const flaw = pick(prng, "", "", "", "", "unhealthy", "starting", "stopping");
  const bound = ports
    .filter(({ config }) => config.publishMode === "HOST")
    .flatMap(({ config, isLoopback, open }) => {
      const ipv4 = config.publishedPort || 32_768 + store.view.count("task");
      const ipv6 = config.publishedPort || pick(prng, ipv4, ipv4 + 100);
      if (flaw === "" && node.isReachable && !isLoopback)
        open.push([node, node.address.includes(":") ? ipv6 : ipv4]);
      return [...new Set([ipv4, ipv6])].map((publishedPort) => ({
        ...config,
        name: "",
        publishedPort,
      }));
    });
  const loopback = ports
    .filter((port) => port.isLoopback)
    .map(
      ({ config }) =>
        `127.0.0.1:${config.publishedPort || ""}:${config.targetPort}/${config.protocol}`,
    );
  store.create(
    "task",
    aTask({
      ...ids,
      nodeId: node.id,
      desiredState: flaw === "stopping" ? "SHUTDOWN" : "RUNNING",
      spec: { container: { labels: { "swarmkit.ts.loopback-ports": loopback.join(",") } } },
      endpoint: { ports: ports.map(({ config }) => config) },
      status: {
        state: flaw === "starting" ? "STARTING" : "RUNNING",
        message: flaw,
        portStatus: { ports: bound },
      },
    }),
  );
  return flaw === "" && node.isAlive;
}

/** Returns the expected data by relative name. */
function addService(
  store: ComponentHarness,
  prng: Prng,
  name: string,
  nodes: readonly Machine[],
): Map<string, string[]> {
  const ports = [0, 1, 2].filter(() => prng() < 0.6).map((number) => aPort(prng, number));
  const routes = `db.${origin}:80,a.b.${origin}/api:80,n9.example.com:80,*.w.${origin}:80`;
  const labels =
    name === "db" ? { "swarmkit.ts.routes": routes } : { "swarmkit.ts.gateway": "isolated" };
  store.create(
    "service",
    aService({
      id: name,
      spec: { annotations: { name, labels } },
      endpoint: { ports: ports.map(({ config }) => config) },
    }),
  );
  const working = [1, 2, 3].filter((slot) =>
    addTask(store, prng, { id: name + slot, serviceId: name }, pick(prng, ...nodes), ports),
  );
  const expected = new Map<string, string[]>();
  for (const { config, open } of ports) {
    const forwarding =
      config.protocol === "TCP" && config.publishedPort === 8000
        ? /^(unknown)?$/
        : /^(unknown|taken)?$/;
    for (const flaws of [forwarding, /drained/]) {
      if (config.publishMode === "HOST" || working.length === 0 || open.length > 0) break;
      for (const node of nodes) if (flaws.test(node.flaw)) open.push([node, config.publishedPort]);
    }
    for (const label of [config.targetPort, config.name].filter((it) => it && it !== "a.b")) {
      const owner = `_${label}._${config.protocol}.${name}`.toLowerCase();
      expected.set(owner, [
        ...(expected.get(owner) ?? []),
        ...open.map(([{ id }, port]) => `SRV ${id}.node.${origin}:${port}`),
      ]);
    }
  }
  const score = (node: Machine) =>
    ports.filter(({ open }) => open.some(([at]) => at === node)).length;
  const best = nodes.filter(
    (node) => score(node) > 0 && nodes.every((it) => score(it) <= score(node)),
  );
  if (ports.length > 0) expected.set(name.toLowerCase(), best.map(addressRecord));
  return expected;
}

const addressRecord = ({ address }: Machine) =>
  `${address.includes(":") ? "AAAA" : "A"} ${address}`;
const services = ["Shop_web", "db", "swarmkit-gateway"];
const prefixes =
  " x. _tcp. _udp. _80._tcp. _81._tcp. _80._udp. _8000._tcp. _http._tcp. _admin._udp. b._tcp.".split(
    " ",
  );
const names = [
  ...services.flatMap((name) => prefixes.map((prefix) => prefix + name.toLowerCase())),
  ..."node n1.node n2.node n9.node a.b b a web com w x.w y.x.w".split(" "),
];

test("the zone lists exactly the sockets that accept outside clients", () => {
  for (let seed = 0; seed < 400; seed += 1) {
    const prng = createPrng(seed);
    const store = new ComponentHarness([]);
    store.create("network", ingress);
    const nodes = [1, 2, 3, 4].map((number) => addNode(store, prng, number));
    const expected = new Map(services.flatMap((name) => [...addService(store, prng, name, nodes)]));
    for (const route of ["db", "a.b", "x.w"])
      expected.set(route, expected.get("swarmkit-gateway") ?? []);
    for (const node of nodes)
      if (node.isReachable) expected.set(`${node.id}.node`, [addressRecord(node)]);
    store.settle();
    const authority = new Authority({
      origin,
      nodeId: "n1",
      view: () => store.view,
      currentIndex: () => 1,
    });
    authority.tick(0);
    for (const name of names) {
      const answers = ["A", "AAAA", "SRV", "TXT"].map((type) =>
        authority.answer({ name: `${name}.${origin}`.toUpperCase(), type, class: "IN" }, 0),
      );
      const records = answers
        .flatMap((it) => ("records" in it ? it.records : []))
        .map(
          ({ type, data }) => `${type} ${type === "SRV" ? `${data.target}:${data.port}` : data}`,
        );
      const exists = [...expected.keys()].some((owner) => `.${owner}`.endsWith(`.${name}`));
      expect(
        [...new Set(answers.map(({ code }) => code)), ...records.sort()],
        `seed ${seed}: ${name}`,
      ).toEqual([exists ? "noError" : "nameError", ...[...new Set(expected.get(name))].sort()]);
    }
  }
});

test("a manager answers from its latest state, and only within 10 seconds of having a leader", () => {
  const prng = createPrng(1);
  const store = new ComponentHarness([]);
  const leaderSeen: boolean[] = [];
  const currentIndex = () => (leaderSeen.at(-1) ? leaderSeen.length : undefined);
  const authority = new Authority({ origin, nodeId: "n1", view: () => store.view, currentIndex });
  for (let second = 0; second < 500; second += 1) {
    leaderSeen.push(second > 3 && prng() < 0.1);
    expect(authority.nextDeadline()).toBe(second * 1000);
    authority.tick(second * 1000);
    const records = [{ data: { serial: leaderSeen.lastIndexOf(true) + 1 } }];
    expect(
      authority.answer({ name: origin, type: "SOA", class: "IN" }, second * 1000),
    ).toMatchObject(leaderSeen.slice(-10).includes(true) ? { records } : { code: "refused" });
  }
});
