import { describe, expect, test } from "vitest";
import { changeKernelNetwork, type KernelNetwork, toKnownNeighbors } from "./kernel-network.ts";

const neighbor = {
  address: "10.0.1.6",
  mac: "02:42:0a:00:01:06",
  host: "192.0.2.2",
  iface: "vx4097",
};

function aNetwork(neighbors = [neighbor], addresses = ["10.0.1.9/32"]): KernelNetwork {
  return {
    neighbors: new Map(neighbors.map((each) => [each.address, each])),
    serviceAddresses: new Set(addresses),
  };
}

const nothing = { ip: [], bridge: [], goneAddresses: [] };

test("existing entries are unchanged", () => {
  expect(changeKernelNetwork(aNetwork(), aNetwork())).toEqual(nothing);
});

test("a new endpoint gets a neighbor entry and a route through the tunnel", () => {
  expect(changeKernelNetwork(aNetwork([], []), aNetwork())).toEqual({
    ip: [
      "neigh replace 10.0.1.6 lladdr 02:42:0a:00:01:06 dev vx4097 nud permanent",
      "addr replace 10.0.1.9/32 dev br0",
    ],
    bridge: [
      "fdb replace 02:42:0a:00:01:06 dev vx4097 dst 192.0.2.2 self static",
      "fdb replace 02:42:0a:00:01:06 dev vx4097 master static",
    ],
    goneAddresses: [],
  });
});

test("a removed endpoint loses its entries and its connections", () => {
  expect(changeKernelNetwork(aNetwork(), aNetwork([], []))).toEqual({
    ip: [
      "neigh replace 10.0.1.6 dev vx4097 lladdr 02:42:0a:00:01:06 nud permanent",
      "neigh del 10.0.1.6 dev vx4097",
      "addr del 10.0.1.9/32 dev br0",
    ],
    bridge: [
      "fdb del 02:42:0a:00:01:06 dev vx4097 self",
      "fdb del 02:42:0a:00:01:06 dev vx4097 master",
    ],
    goneAddresses: ["10.0.1.6"],
  });
});

test("an address that moves is routed to its new host", () => {
  const moved = { ...neighbor, host: "192.0.2.3" };
  const { bridge, goneAddresses } = changeKernelNetwork(aNetwork(), aNetwork([moved]));
  expect(bridge).toContain("fdb replace 02:42:0a:00:01:06 dev vx4097 dst 192.0.2.3 self static");
  expect(goneAddresses).toEqual(["10.0.1.6"]);
});

describe("state read back from the kernel", () => {
  const shown = { dst: "10.0.1.6", dev: "vx4097", lladdr: neighbor.mac };
  const tunnel = { mac: neighbor.mac, ifname: "vx4097", dst: "192.0.2.2" };
  const port = { mac: neighbor.mac, ifname: "vx4097", master: "br0", state: "static" };
  const change = (...[neighbors, forwards]: Parameters<typeof toKnownNeighbors>) => {
    const before = { ...aNetwork(), neighbors: toKnownNeighbors(neighbors, forwards) };
    return changeKernelNetwork(before, aNetwork());
  };

  test("is unchanged when it is complete", () => {
    expect(change([shown], [tunnel, port])).toEqual(nothing);
  });

  test.each([
    { lacks: "the neighbour", neighbors: [], forwards: [tunnel, port] },
    { lacks: "the way by the tunnel", neighbors: [shown], forwards: [port] },
    { lacks: "the way to the tunnel", neighbors: [shown], forwards: [tunnel] },
  ])("is repaired without interruption when it lacks $lacks", ({ forwards, neighbors }) => {
    const { bridge, goneAddresses, ip } = change(neighbors, forwards);
    expect(ip).toContain(
      "neigh replace 10.0.1.6 lladdr 02:42:0a:00:01:06 dev vx4097 nud permanent",
    );
    expect(bridge).toHaveLength(2);
    expect(goneAddresses).toEqual([]);
  });

  test("is removed for endpoints that are gone, even if it is partial", () => {
    const left = { ...aNetwork(), neighbors: toKnownNeighbors([], [tunnel]) };
    const { bridge } = changeKernelNetwork(left, aNetwork([]));
    expect(bridge).toContain("fdb del 02:42:0a:00:01:06 dev vx4097 self");
  });

  test("excludes the placeholder neighbors of routing mesh nodes", () => {
    const mac = "02:42:ff:ff:ff:fe";
    const shownNode = { dst: "169.254.253.1", dev: "br0", lladdr: mac };
    expect(toKnownNeighbors([shownNode], [{ ...port, mac }]).size).toBe(0);
  });

  test("excludes this host's own interfaces", () => {
    const own = { mac: "02:42:0a:00:01:05", ifname: "v0a1b2c3d", master: "br0", state: "static" };
    const permanent = { ...port, mac: "9a:09:f3:38:bd:2a", state: "permanent" };
    expect(toKnownNeighbors([], [own, permanent]).size).toBe(0);
  });
});
