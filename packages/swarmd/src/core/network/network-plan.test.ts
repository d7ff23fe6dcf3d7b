import { expect, test } from "vitest";
import {
  aCarriedNetwork,
  aCarriedService,
  aMapOf,
  aNodePlace,
  aTaskPlace,
  planNetworks,
} from "../../testing/endpoint-world.ts";
import { chooseEngineRange, withoutForeign } from "./network-plan.ts";

const own = aNodePlace("n1", "10.0.1.2/24");
const other = aNodePlace("n2", "10.0.1.3/24", "192.0.2.2");
const here = aTaskPlace({ taskId: "t1", nodeId: "n1", address: "10.0.1.5/24" });
const there = aTaskPlace({
  taskId: "t2",
  nodeId: "n2",
  nodeAddress: "192.0.2.2",
  address: "10.0.1.6/24",
});

test("a network has a namespace, a tunnel, and routes to all remote endpoints", () => {
  const networks = [aCarriedNetwork({ id: "x1" })];
  const endpoints = [own, other, here, there];
  const [plan] = planNetworks(aMapOf({ networks, endpoints, services: [aCarriedService()] }), "n1");
  expect(plan).toEqual({
    id: "x1",
    subnets: ["10.0.1.0/24"],
    peers: [{ address: "10.0.1.3", host: "192.0.2.2", iface: "vx4097", mac: "02:42:0a:00:01:03" }],
    hostAddress: "",
    name: "back",
    unroutedAddresses: [],
    namespace: "sk-x1",
    address: "10.0.1.2/24",
    hasVersion4: true,
    version6Address: undefined,
    mac: "02:42:0a:00:01:02",
    mtu: 1450,
    isIngress: false,
    isInternal: false,
    isEncrypted: false,
    isAttachable: false,
    tunnels: [{ iface: "vx4097", vxlanId: 4097, port: 4789, source: "0.0.0.0" }],
    neighbors: [
      { address: "10.0.1.3", mac: "02:42:0a:00:01:03", host: "192.0.2.2", iface: "vx4097" },
      { address: "10.0.1.6", mac: "02:42:0a:00:01:06", host: "192.0.2.2", iface: "vx4097" },
    ],
    balancers: [{ address: "10.0.1.9", targets: ["10.0.1.5", "10.0.1.6"], isSticky: false }],
    localAddresses: ["10.0.1.5"],
  });
});

test("a network's options set its MTU and VXLAN port", () => {
  const mtu = { "com.docker.network.driver.mtu": "8950" };
  const tunnelOf = (options: Readonly<Record<string, string>>) => {
    const networks = [aCarriedNetwork({ options: { ...mtu, ...options } })];
    const [plan] = planNetworks(aMapOf({ networks, endpoints: [own] }), "n1");
    return [plan?.mtu, plan?.tunnels[0]?.port];
  };
  expect(tunnelOf({ "data-path-port": "4790" })).toEqual([8950, 4790]);
  expect(tunnelOf({ "swarmkit.vxlan-port": "4791" })).toEqual([8950, 4791]);
  // Docker's managers take anything.
  expect(tunnelOf({ "data-path-port": "none" })).toEqual([8950, 4789]);
});

test("connections are routed only to tasks that accept them", () => {
  const starting = { ...here, state: "REACHABLE" } as const;
  const ending = { ...there, state: "DRAINING" } as const;
  const map = aMapOf({
    networks: [aCarriedNetwork()],
    endpoints: [own, starting, ending],
    services: [aCarriedService()],
  });
  const [plan] = planNetworks(map, "n1");
  expect(plan?.balancers).toEqual([{ address: "10.0.1.9", targets: [], isSticky: false }]);
  // What has begun goes on.
  expect(plan?.neighbors.map(({ address }) => address)).toEqual(["10.0.1.6"]);
});

test("with IPv6, every endpoint has a second address", () => {
  const networks = [aCarriedNetwork({ version6Subnet: "fd00:1::/64" })];
  const endpoints = [own, here, there];
  const [plan] = planNetworks(aMapOf({ networks, endpoints, services: [aCarriedService()] }), "n1");
  const mac = "02:42:0a:00:01:06";
  expect(plan?.version6Address).toBe("fd00:1::a00:102/64");
  expect(plan?.neighbors).toEqual([
    { address: "10.0.1.6", mac, host: "192.0.2.2", iface: "vx4097" },
    { address: "fd00:1::a00:106", mac, host: "192.0.2.2", iface: "vx4097" },
  ]);
  expect(plan?.balancers[1]).toEqual({
    address: "fd00:1::a00:109",
    isSticky: false,
    targets: ["fd00:1::a00:105", "fd00:1::a00:106"],
  });
  expect(plan?.localAddresses).toEqual(["10.0.1.5", "fd00:1::a00:105"]);
});

test("engines allocate addresses for standalone containers from separate ranges", () => {
  const ranges = ["10.0.1.2/24", "10.0.1.3/24", "10.0.1.15/24", "10.0.1.2/29"].map((address) =>
    chooseEngineRange({ address, subnets: [address] }),
  );
  expect(ranges).toEqual(["10.0.1.160/28", "10.0.1.176/28", "10.0.1.240/28", undefined]);
  const subnets = ["10.0.0.0/24", "10.0.1.0/24"];
  expect(chooseEngineRange({ address: "10.0.0.3/24", subnets })).toBe("10.0.1.176/28");
});

test("a network waits for the node's own endpoint on it", () => {
  const map = aMapOf({ networks: [aCarriedNetwork()], endpoints: [other, there] });
  expect(planNetworks(map, "n1")).toEqual([]);
});

test("a network's MTU can be set at creation", () => {
  const options = { "com.docker.network.driver.mtu": "8950" };
  const map = aMapOf({ networks: [aCarriedNetwork({ options })], endpoints: [own] });
  expect(planNetworks(map, "n1")[0]?.mtu).toBe(8950);
});

test("on an encrypted network Docker nodes use a separate tunnel, which a host may lack", () => {
  const engine = { ...aNodePlace("d1", "10.0.1.4/24", "192.0.2.4"), byGossip: true };
  const endpoints = [
    aNodePlace("n1", "10.0.1.2/24", "192.0.2.1"),
    aNodePlace("n2", "10.0.1.3/24", "192.0.2.3"),
    engine,
  ];
  const options = { encrypted: "", "data-path-port": "4790" };
  const networks = [aCarriedNetwork({ options })];
  const [plan] = planNetworks(aMapOf({ networks, endpoints }), "n1");
  const ways = (planned = plan) => planned?.neighbors.map(({ iface, host }) => [iface, host]);
  expect(plan?.tunnels.map(({ iface, port }) => [iface, port])).toEqual([
    ["vx4097", 789],
    ["vxe4097", 4789],
  ]);
  expect(ways()).toEqual([
    ["vxe4097", "192.0.2.4"],
    ["vx4097", "192.0.2.3"],
  ]);
  expect(ways(plan && withoutForeign(plan))).toEqual([["vx4097", "192.0.2.3"]]);
});

test("between IPv6 hosts the tunnel is IPv6, the MTU is smaller, and IPv4 hosts are excluded", () => {
  const endpoints = [
    { ...own, nodeAddress: "fd77::1" },
    other,
    aNodePlace("n3", "10.0.1.4/24", "fd77::3"),
  ];
  const [plan] = planNetworks(aMapOf({ networks: [aCarriedNetwork()], endpoints }), "n1");
  expect(plan).toMatchObject({
    mtu: 1430,
    tunnels: [{ source: "::" }],
    neighbors: [{ host: "fd77::3" }],
  });
});

test("the data-path address is the source only if it is advertised to the other nodes", () => {
  const sourceWith = (nodeAddress: string): string | undefined => {
    const map = aMapOf({ networks: [aCarriedNetwork()], endpoints: [{ ...own, nodeAddress }] });
    map.chosenDataPath = "198.51.100.1";
    return planNetworks(map, "n1")[0]?.tunnels[0]?.source;
  };
  expect(["198.51.100.1", "192.0.2.1"].map(sourceWith)).toEqual(["198.51.100.1", "0.0.0.0"]);
});

test("only an unrouted task loses its connections, and its drain is reported only when it stops", () => {
  const look = (unrouted: boolean) => {
    const endpoints = [own, other, here, { ...there, state: "DRAINING" as const, unrouted }];
    const map = aMapOf({ networks: [aCarriedNetwork({ id: "x1" })], endpoints, services: [] });
    return [planNetworks(map, "n1")[0]?.unroutedAddresses, map.drainingTaskIds()];
  };
  expect(look(true)).toEqual([["10.0.1.6"], []]);
  expect(look(false)).toEqual([[], ["t2"]]);
});
