import { expect, test } from "vitest";
import { aTask } from "../../../../testing/builders.ts";
import { ExecutorError } from "../../executor/port.ts";
import { LocalNetworks } from "./local-networks.ts";
import { networkIdLabel } from "./networks.ts";

test("an engine that is too old for an IPv6-only network rejects its task", async () => {
  const engine = {
    info: async () => ({ ServerVersion: "20.10.24" }),
    listNetworks: async () => [],
    listNetworksOf: async () => [],
  };
  const driverState = { name: "overlay", options: { "com.docker.network.enable_ipv4": "false" } };
  const network = { id: "n1", spec: { annotations: { name: "six" } }, driverState };
  const task = aTask({ networks: [{ network, addresses: ["10.0.1.2/24"] }] });
  const endpoints = new LocalNetworks(engine).endpoints(task, new AbortController().signal);
  await expect(endpoints).rejects.toMatchObject({
    code: "rejected",
    message: expect.stringContaining("require Docker 28 or later, but this node has 20.10.24"),
  });
});

test("a network that overlaps one of the engine's own names it", async () => {
  const compose = { Name: "shop_default", IPAM: { Config: [{ Subnet: "172.18.0.0/16" }] } };
  const engine = {
    listNetworks: async () => [],
    listNetworksOf: async (driver) => (driver === "bridge" ? [compose] : []),
    createNetwork: () => Promise.reject(new ExecutorError("rejected", "Pool overlaps with other")),
  };
  const ipam = { configs: [{ subnet: "172.18.0.0/24", gateway: "172.18.0.1" }] };
  const network = { id: "n1", spec: { annotations: { name: "back" } }, ipam };
  const task = aTask({ networks: [{ network, addresses: ["172.18.0.2/24"] }] });
  await expect(
    new LocalNetworks(engine).endpoints(task, new AbortController().signal),
  ).rejects.toThrow("overlaps a Docker network on this node (shop_default)");
});

test.each([
  [{}, []],
  [{ [networkIdLabel]: "n1" }, ["e1"]],
])("removes a bridge network only if the swarm has created it: %o", async (Labels, expected) => {
  const removed: string[] = [];
  const engine = {
    socketPath: "",
    listContainers: async () => [],
    listNetworks: async () => [{ Id: "e1", Name: "proxy", Driver: "bridge", Labels }],
    removeNetwork: async (id) => removed.push(id),
  };
  const driverState = { name: "bridge" };
  const network = { id: "n1", spec: { annotations: { name: "proxy" } }, driverState };
  const task = aTask({ networks: [{ network }] });
  await new LocalNetworks(engine).release(task, new AbortController().signal);
  expect(removed).toEqual(expected);
});
