import { expect, test, vi } from "vitest";
import {
  haveSameAddresses,
  toClientEndpoint,
  withAttachment,
} from "../../../core/docker-api/endpoint-config.ts";
import { aTask } from "../../../testing/builders.ts";
import { taskLabels } from "./container-config.ts";
import type { Engine } from "./engine.ts";
import { SharedEngine } from "./shared-engine.ts";

test("a task with sidecars is listed once, and runs if any of its containers does", async () => {
  const Labels = { [taskLabels.mark]: "", [taskLabels.taskId]: "pod", [taskLabels.nodeId]: "old" };
  const containers = ["exited", "running", "exited"].map((State) => ({ Labels, State }));
  const engine = { listContainers: async () => containers, info: async () => ({}) };
  expect(await new SharedEngine(engine as unknown as Engine, () => "new").list()).toEqual([
    { nodeId: "old", taskId: "pod", isRunning: true },
  ]);
});

test("a rejoined node finds and disconnects the LAN endpoint of a standalone container", async () => {
  const driver = { name: "macvlan" };
  const network = {
    spec: { driverConfig: driver },
    driverState: driver,
    ipam: { configs: [{ subnet: "10.1.0.0/24" }] },
  };
  const requested = { IPAMConfig: { IPv4Address: "10.1.0.5" } };
  const task = aTask({
    id: "attachment",
    nodeId: "old",
    networks: [{ network, addresses: ["10.1.0.5/24"] }],
  });
  const lan = { ...withAttachment(requested, task), NetworkID: "lan" };
  expect(haveSameAddresses(requested, lan)).toBe(false);
  expect(toClientEndpoint(lan, "lan").DriverOpts).toEqual({});
  const container = {
    Id: "box",
    Labels: {},
    State: "running",
    NetworkSettings: { Networks: { lan, other: requested } },
  };
  const disconnectNetwork = vi.fn();
  const engine = {
    listContainers: async (labels: string[]) => (labels.length === 0 ? [container] : []),
    findContainer: async () => container,
    listVolumes: async () => [],
    info: async () => ({}),
    disconnectNetwork,
  } as unknown as Engine;
  expect(await new SharedEngine(engine, () => "old").list()).toEqual([]);
  const host = new SharedEngine(engine, () => "new");
  for (const trace of await host.list()) await host.remove(trace);
  expect(disconnectNetwork.mock.calls).toEqual([["lan", "box"]]);
});
