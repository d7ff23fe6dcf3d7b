import { getCodec } from "@swarmkit/proto";
import type {
  DeepPartial,
  Network,
  NetworkSpec,
  Node,
  PortConfig,
  Service,
  Task,
} from "@swarmkit/proto/types";
import { vxlanIdsOption } from "@swarmkit/spec";
import { describe, expect, test } from "vitest";
import { aCluster, aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { withMoveMarker } from "../model/task-markers.ts";
import { Allocator } from "./allocator.ts";

const http: DeepPartial<PortConfig> = { protocol: "TCP", targetPort: 80, publishMode: "INGRESS" };

function aNetwork(id: string, spec: DeepPartial<NetworkSpec> = {}): Network {
  return getCodec("Network").create({ id, spec: { annotations: { name: id }, ...spec } });
}

function withPool(id: string, subnet: string, more: object = {}): Network {
  return aNetwork(id, { ipam: { configs: [{ subnet, ...more }] } });
}

function onNetworks(...targets: readonly string[]): Service {
  const networks = targets.map((target) => ({ target }));
  return aService({ spec: { task: { networks } } });
}

/** A task as the orchestrator makes it of the service. */
function taskOf({ id: serviceId, spec }: Service, id = "task-1", more: object = {}): Task {
  const task = aTask({ id, serviceId, spec: spec.task, endpoint: { spec: spec.endpoint } });
  return { ...task, ...more };
}

function aDockerNode(id: string): Node {
  const plugins = [{ type: "Network", name: "overlay" }];
  return aNode({ id, description: { engine: { plugins } } });
}

function started(...networks: readonly Network[]): ComponentHarness {
  const harness = new ComponentHarness([new Allocator()]);
  harness.start();
  harness.create("network", ...networks);
  return harness;
}

/** The same store under a new leader. */
function restarted(harness: ComponentHarness): ComponentHarness {
  const next = new ComponentHarness([new Allocator()]);
  for (const table of ["cluster", "network", "service", "task", "node"] as const) {
    next.create(table, ...harness.view.find(table, { by: "all" }));
  }
  const before = next.commits.length;
  next.start();
  expect(next.commits.slice(before)).toEqual([]);
  return next;
}

const poolOf = (harness: ComponentHarness, id: string) => {
  const { driverState, ipam } = harness.get("network", id);
  const pools = ipam?.configs.map(({ subnet, gateway }) => `${subnet} ${gateway}`);
  return [driverState?.name, driverState?.options[vxlanIdsOption], ...(pools ?? [])];
};
const addressesOf = (harness: ComponentHarness, id = "task-1") =>
  harness.get("task", id).networks.map(({ network, addresses }) => [network?.id, ...addresses]);
const vipsOf = (harness: ComponentHarness, id = "service-1") =>
  harness.get("service", id).endpoint?.virtualIps.map(({ networkId, addr }) => [networkId, addr]);
const statusOf = (harness: ComponentHarness, id = "task-1") => {
  const { state, err } = harness.get("task", id).status;
  return [state, err];
};

describe("a network", () => {
  test("gets the next subnet, its first address as gateway, and the next VXLAN id", () => {
    const harness = started(aNetwork("ingress", { ingress: true }), aNetwork("back"));
    expect(poolOf(harness, "ingress")).toEqual(["overlay", "4096", "10.0.0.0/24 10.0.0.1"]);
    expect(poolOf(harness, "back")).toEqual(["overlay", "4097", "10.0.1.0/24 10.0.1.1"]);
  });

  test("gets the settings that it requests", () => {
    const options = { [vxlanIdsOption]: "5000", encrypted: "" };
    const harness = started(
      aNetwork("own", {
        driverConfig: { name: "overlay", options },
        ipam: {
          configs: [
            { subnet: "10.0.0.0/25", gateway: "10.0.0.9" },
            { subnet: "10.9.0.0/24", range: "10.9.0.128/25" },
          ],
        },
      }),
      aNetwork("next"),
    );
    expect(poolOf(harness, "own")).toEqual([
      "overlay",
      "5000,4096",
      "10.0.0.0/25 10.0.0.9",
      "10.9.0.0/24 10.9.0.128",
    ]);
    expect(harness.get("network", "own").driverState?.options).toHaveProperty("encrypted", "");
    expect(poolOf(harness, "next")[2]).toBe("10.0.1.0/24 10.0.1.1");
  });

  test("takes its subnet from the cluster's pools, and waits when there is none left", () => {
    const harness = new ComponentHarness([new Allocator()]);
    harness.create("cluster", aCluster({ defaultAddressPool: ["10.5.0.0/23"], subnetSize: 24 }));
    harness.start();
    harness.create("network", aNetwork("a"), aNetwork("b"), aNetwork("c"));
    expect([poolOf(harness, "a")[2], poolOf(harness, "b")[2]]).toEqual([
      "10.5.0.0/24 10.5.0.1",
      "10.5.1.0/24 10.5.1.1",
    ]);
    const service = onNetworks("c");
    harness.create("service", service);
    harness.create("task", taskOf(service));
    expect(statusOf(harness).join()).toMatch(/^NEW,the default address pools have no free subnet/);
    harness.remove("network", "a");
    expect(poolOf(harness, "c")[2]).toBe("10.5.0.0/24 10.5.0.1");
    expect(statusOf(harness)).toEqual(["PENDING", ""]);
  });

  test("that overlaps with another waits until the other is gone", () => {
    const harness = started(withPool("a", "10.1.0.0/16"), withPool("b", "10.1.2.0/24"));
    expect(poolOf(harness, "b")).toEqual([undefined, undefined]);
    harness.remove("network", "a");
    expect(poolOf(harness, "b")[2]).toBe("10.1.2.0/24 10.1.2.1");
  });

  test("that is removed releases its allocations when its last task has stopped", () => {
    const harness = started(aNetwork("a"));
    const service = onNetworks("a");
    harness.create("service", service);
    harness.create("task", taskOf(service));
    harness.remove("service", "service-1");
    harness.remove("network", "a");
    const next = restarted(harness);
    for (const world of [harness, next]) {
      world.create("network", aNetwork("b"), withPool("c", "10.0.0.0/25"));
      expect(poolOf(world, "b")).toEqual(["overlay", "4097", "10.0.1.0/24 10.0.1.1"]);
      expect(poolOf(world, "c")).toEqual([undefined, undefined]);
      world.remove("task", "task-1");
      expect(poolOf(world, "c")[2]).toBe("10.0.0.0/25 10.0.0.1");
    }
  });

  test("with local scope gets only a driver", () => {
    const harness = started(aNetwork("host", { driverConfig: { name: "host" } }));
    expect(harness.get("network", "host")).toMatchObject({
      driverState: { name: "host", options: {} },
      ipam: { driver: { name: "" }, configs: [] },
    });
    const service = onNetworks("host");
    harness.create("service", service);
    harness.create("task", taskOf(service));
    expect([vipsOf(harness), addressesOf(harness)]).toEqual([[["host", ""]], [["host"]]]);
    expect(statusOf(harness)).toEqual(["PENDING", ""]);
  });
});

test("a network keeps its IPAM options along with its subnet", () => {
  const driver = { name: "default", options: { color: "blue" } };
  const harness = started(aNetwork("own", { ipam: { driver } }));
  expect(harness.get("network", "own").ipam?.driver).toEqual(driver);
  expect(poolOf(harness, "own")[2]).toBe("10.0.0.0/24 10.0.0.1");
});

test("a single-address subnet is not allocated, because only the gateway would fit", () => {
  const harness = started(withPool("tiny", "10.1.1.1/32"));
  expect(poolOf(harness, "tiny")).toEqual([undefined, undefined]);
  const service = onNetworks("tiny");
  harness.create("service", service);
  harness.create("task", taskOf(service));
  expect(statusOf(harness)).toEqual([
    "NEW",
    "subnet 10.1.1.1/32 of network tiny has only one address, which the gateway needs: recreate the network with a larger subnet",
  ]);
});

describe("a service on networks", () => {
  test("gets a virtual IP on each, and its tasks get addresses and its endpoint", () => {
    const harness = started(aNetwork("a"), aNetwork("b"));
    const service = onNetworks("a", "b");
    harness.create("service", service);
    harness.create("task", taskOf(service));
    expect(vipsOf(harness)).toEqual([
      ["a", "10.0.0.2/24"],
      ["b", "10.0.1.2/24"],
    ]);
    expect(addressesOf(harness)).toEqual([
      ["a", "10.0.0.3/24"],
      ["b", "10.0.1.3/24"],
    ]);
    const task = harness.get("task", "task-1");
    expect(task.endpoint).toEqual(harness.get("service", "service-1").endpoint);
    expect(task.networks[0]?.network).toEqual(harness.get("network", "a"));
    restarted(harness);
  });

  test("keeps its virtual IP on a remaining network, and releases the others", () => {
    const harness = started(aNetwork("a"), aNetwork("b"));
    harness.create("service", onNetworks("a", "b"));
    harness.patch("service", "service-1", { spec: onNetworks("b").spec });
    expect(vipsOf(harness)).toEqual([["b", "10.0.1.2/24"]]);
    const endpoint = { mode: "DNSRR", ports: [] } as const;
    harness.patch("service", "service-1", { spec: { ...onNetworks("b").spec, endpoint } });
    expect(vipsOf(harness)).toEqual([]);
    restarted(harness);
  });

  test("has its tasks blocked by a missing network until an update drops it", () => {
    const harness = started();
    const service = onNetworks("nosuch");
    harness.create("service", service);
    harness.create("task", taskOf(service));
    expect(statusOf(harness)).toEqual([
      "NEW",
      "network nosuch does not exist: remove it from the service",
    ]);
    harness.create("network", aNetwork("nosuch"));
    expect(statusOf(harness)).toEqual(["PENDING", ""]);
  });
});

describe("an address", () => {
  // Two addresses beside the gateway's.
  const tiny = withPool("tiny", "10.1.0.0/29", { range: "10.1.0.0/30", gateway: "10.1.0.6" });
  const service = aService({
    spec: { endpoint: { mode: "DNSRR" }, task: { networks: [{ target: "tiny" }] } },
  });

  test("is released when its task has stopped, and goes to the next waiting task", () => {
    const harness = started(tiny);
    harness.create("service", service);
    const [first, ...others] = ["1", "2", "3", "4", "5"].map((id) => taskOf(service, id));
    harness.create("task", ...([first, ...others] as Task[]));
    const states = () => harness.view.find("task", { by: "all" }).map(({ status }) => status.state);
    expect(states()).toEqual(["PENDING", "PENDING", "PENDING", "NEW", "NEW"]);
    expect(statusOf(harness, "4")[1]).toBe(
      "network tiny has no free address: stop some of its tasks, or use a network with a larger subnet",
    );
    const { status } = harness.get("task", "2");
    harness.patch("task", "2", { status: { ...status, state: "FAILED" } });
    expect(states()).toEqual(["PENDING", "FAILED", "PENDING", "PENDING", "NEW"]);
    expect(addressesOf(harness, "4")).toEqual(addressesOf(harness, "2"));
    harness.remove("task", "1");
    expect(statusOf(harness, "5")).toEqual(["PENDING", ""]);
    restarted(harness);
  });

  test("that is reserved in the subnet is never allocated", () => {
    const reserved = { router: "10.1.0.1", printer: "10.1.0.3" };
    const harness = started(withPool("tiny", "10.1.0.0/29", { reserved }));
    expect(harness.get("network", "tiny").ipam?.configs[0]?.gateway).toBe("10.1.0.2");
    harness.create("service", service);
    harness.create("task", ...["1", "2", "3", "4"].map((id) => taskOf(service, id)));
    const given = ["1", "2", "3", "4"].flatMap((id) => addressesOf(harness, id));
    expect(given).toEqual([4, 5, 6].map((last) => ["tiny", `10.1.0.${last}/29`]));
    restarted(harness);
  });

  test("that is requested is allocated once; of several, the first free one is used", () => {
    const harness = started(withPool("a", "10.1.0.0/24"));
    const requesting = (...addresses: readonly string[]): Service =>
      aService({
        spec: {
          endpoint: { mode: "DNSRR" },
          task: { networks: [{ target: "a", addresses, aliases: ["db"] }] },
        },
      });
    const one = requesting("10.1.0.77");
    harness.create("service", one);
    harness.create("task", taskOf(one), taskOf(one, "task-2"));
    const two = taskOf(requesting("10.1.0.77", "10.1.0.78"), "task-3");
    harness.create("task", two, taskOf(requesting("10.2.0.1"), "task-4"));
    expect([addressesOf(harness), addressesOf(harness, "task-3")]).toEqual([
      [["a", "10.1.0.77/24"]],
      [["a", "10.1.0.78/24"]],
    ]);
    expect(harness.get("task", "task-1").networks[0]?.aliases).toEqual(["db"]);
    expect([statusOf(harness, "task-2")[1], statusOf(harness, "task-4")[1]]).toEqual([
      "address 10.1.0.77 is already in use on network a: request a different address, or omit it",
      "network a does not contain the address 10.2.0.1: request an address in one of its subnets",
    ]);
    harness.remove("task", "task-1");
    expect(addressesOf(harness, "task-2")).toEqual([["a", "10.1.0.77/24"]]);
  });

  test("that was allocated twice is free once both holders release it", () => {
    const harness = started(withPool("a", "10.1.0.0/24"));
    const network = harness.get("network", "a");
    const networks = [{ network, addresses: ["10.1.0.5/24"] }];
    const twice = ["task-1", "task-2"].map((id) =>
      aTask({ id, networks, status: { state: "RUNNING" } }),
    );
    harness.create("task", ...twice);
    harness.remove("task", "task-1");
    const requested = [{ target: "a", addresses: ["10.1.0.5"] }];
    harness.create("task", aTask({ id: "task-3", spec: { networks: requested } }));
    expect(statusOf(harness, "task-3")[0]).toBe("NEW");
    harness.remove("task", "task-2");
    expect(statusOf(harness, "task-3")[0]).toBe("PENDING");
  });
});

describe("ports of the routing mesh", () => {
  const publishing = (id: string, ...ports: readonly DeepPartial<PortConfig>[]): Service =>
    aService({ id, spec: { annotations: { name: id }, endpoint: { ports } } });
  const portsOf = (harness: ComponentHarness, id: string) =>
    harness.get("service", id).endpoint?.ports.map(({ publishedPort }) => publishedPort);

  test("are allocated from 30000, and kept across updates", () => {
    const harness = started(aNetwork("ingress", { ingress: true }));
    const udp = { ...http, protocol: "UDP" } as const;
    harness.create("service", publishing("a", http, { ...http, publishedPort: 30_000 }, udp));
    harness.create("service", publishing("b", http));
    expect([portsOf(harness, "a"), portsOf(harness, "b")]).toEqual([
      [30_001, 30_000, 30_000],
      [30_002],
    ]);
    const host = { ...http, publishedPort: 8080, publishMode: "HOST" } as const;
    const { spec } = publishing("a", host, http);
    harness.patch("service", "a", { spec });
    expect(portsOf(harness, "a")).toEqual([8080, 30_001]);
    restarted(harness);
  });

  test("belong to one service, and a conflicting service's tasks wait with a reason", () => {
    const harness = started(aNetwork("ingress", { ingress: true }));
    const port = { ...http, publishedPort: 80 };
    const other = publishing("b", port);
    harness.create("service", publishing("a", port), other);
    harness.create("task", taskOf(other));
    expect(statusOf(harness)).toEqual([
      "NEW",
      "port 80/tcp is in use by service a: publish a different port",
    ]);
    harness.remove("service", "a");
    expect([statusOf(harness), portsOf(harness, "b")]).toEqual([["PENDING", ""], [80]]);
    expect(addressesOf(harness).map(([id]) => id)).toEqual(["ingress"]);
  });

  test("wait for the ingress network", () => {
    const harness = started();
    const service = publishing("a", http);
    harness.create("service", service);
    harness.create("task", taskOf(service));
    expect(statusOf(harness)[1]).toContain("the swarm has no ingress network");
    harness.create("network", aNetwork("ingress", { ingress: true }));
    expect(statusOf(harness)).toEqual(["PENDING", ""]);
  });
});

describe("a node", () => {
  const attachments = (harness: ComponentHarness, id = "node-1") =>
    harness
      .get("node", id)
      .attachments.map(({ network, addresses }) => [network?.id, ...addresses]);

  test("has an address on the ingress network and on those of its tasks, while it has them", () => {
    const harness = started(aNetwork("ingress", { ingress: true }), aNetwork("back"));
    harness.create("node", aDockerNode("node-1"), aNode({ id: "node-2" }));
    const service = onNetworks("back");
    harness.create("service", service);
    harness.create("task", taskOf(service));
    expect(attachments(harness)).toEqual([["ingress", "10.0.0.2/24"]]);
    const { status } = harness.get("task", "task-1");
    harness.patch("task", "task-1", { nodeId: "node-1", status: { ...status, state: "ASSIGNED" } });
    expect(attachments(harness)).toEqual([
      ["ingress", "10.0.0.2/24"],
      ["back", "10.0.1.4/24"],
    ]);
    restarted(harness);
    harness.remove("task", "task-1");
    expect(attachments(harness)).toEqual([["ingress", "10.0.0.2/24"]]);
    harness.remove("network", "ingress");
    expect([attachments(harness), attachments(harness, "node-2")]).toEqual([[], []]);
  });

  test("gets its ingress attachment after the ingress network's allocation was delayed", () => {
    const harness = started(withPool("all", "10.0.0.0/8"), aNetwork("ingress", { ingress: true }));
    harness.create("node", aDockerNode("node-1"));
    expect(attachments(harness)).toEqual([]);
    harness.remove("network", "all");
    expect(attachments(harness)).toEqual([["ingress", "10.0.0.2/24"]]);
  });

  test("without a free address gets one when one is released", () => {
    const harness = started(
      aNetwork("ingress", { ingress: true, ipam: { configs: [{ subnet: "10.1.0.0/30" }] } }),
    );
    harness.create("node", aDockerNode("node-1"), aDockerNode("node-2"));
    expect([attachments(harness), attachments(harness, "node-2")]).toEqual([
      [["ingress", "10.1.0.2/30"]],
      [],
    ]);
    harness.remove("node", "node-1");
    expect(attachments(harness, "node-2")).toEqual([["ingress", "10.1.0.2/30"]]);
  });
});

test("a standalone container gets an endpoint without a service", () => {
  const harness = started(aNetwork("back", { attachable: true }));
  const spec = { container: undefined, attachment: { containerId: "c" } };
  const networks = [{ target: "back" }];
  harness.create("task", aTask({ serviceId: "", spec: { ...spec, networks } }));
  expect([statusOf(harness), addressesOf(harness)]).toEqual([
    ["PENDING", ""],
    [["back", "10.0.0.2/24"]],
  ]);
});

test("with IPv6 an endpoint has two addresses, the second derived from the first", () => {
  const back = aNetwork("back", { ipv6Enabled: true });
  const own = aNetwork("own", {
    ipv6Enabled: true,
    ipam: { configs: [{ subnet: "fd00:1::/64" }] },
  });
  const harness = started(back, own);
  const service = onNetworks("back", "own");
  harness.create("service", service);
  harness.create("task", taskOf(service));
  const [first, second] = harness.view.get("task", "task-1")?.networks ?? [];
  const subnetOf = (id: string) => harness.view.get("network", id)?.ipam?.configs.at(-1)?.subnet;
  expect(subnetOf("own")).toBe("fd00:1::/64");
  expect(subnetOf("back")).toMatch(/^fd.*::\/64$/);
  expect(first?.addresses).toEqual(["10.0.0.3/24", expect.stringMatching(/^fd.*:a00:3\/64$/)]);
  expect(second?.addresses).toEqual(["10.0.1.3/24", "fd00:1::a00:103/64"]);
  restarted(harness);
});

describe("a fixed address", () => {
  const networks = [{ target: "a", addresses: ["10.1.0.2"] }];
  const service = aService({ spec: { task: { networks } } });
  const fixed = [["a", "10.1.0.2/24"]];

  function running(): ComponentHarness {
    const harness = started(withPool("a", "10.1.0.0/24"));
    harness.create("node", aDockerNode("node-1"));
    harness.create("service", service);
    harness.create("task", taskOf(service));
    harness.patch("task", "task-1", {
      nodeId: "node-1",
      status: { ...aTask().status, state: "RUNNING" },
    });
    return harness;
  }

  test("passes to the next task when the node of a stopping task goes down", () => {
    const harness = running();
    harness.patch("task", "task-1", { desiredState: "SHUTDOWN" });
    harness.create("task", taskOf(service, "task-2"));
    expect(statusOf(harness, "task-2")).toEqual([
      "NEW",
      "waiting for the previous task to release address 10.1.0.2",
    ]);
    harness.patch("node", "node-1", { status: { ...aNode().status, state: "DOWN" } });
    expect([addressesOf(harness), addressesOf(harness, "task-2")]).toEqual([[["a"]], fixed]);
    restarted(harness);
  });

  test("is shared with the task that a move prepares, which blocks no restart", () => {
    const harness = running();
    harness.create(
      "task",
      withMoveMarker(taskOf(service, "moved", { desiredState: "READY" }), "planned"),
    );
    harness.create("task", taskOf(service, "task-2"));
    expect([addressesOf(harness, "moved"), addressesOf(harness, "task-2")]).toEqual([fixed, []]);
    harness.patch("task", "task-1", { status: { ...aTask().status, state: "FAILED" } });
    expect(addressesOf(harness, "task-2")).toEqual(fixed);
  });
});
