import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, NetworkSpec } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { refuse } from "../lib/outcome.ts";

const aSpec = (spec: DeepPartial<NetworkSpec> = {}): DeepPartial<NetworkSpec> => ({
  ...spec,
  annotations: { name: "back", ...spec.annotations },
});

const withPool = (pool: object): DeepPartial<NetworkSpec> => aSpec({ ipam: { configs: [pool] } });

const withOption = (name: string, value: string): DeepPartial<NetworkSpec> =>
  aSpec({ driverConfig: { name: "overlay", options: { [name]: value } } });

const withPlugin = (spec: DeepPartial<NetworkSpec> = {}): DeepPartial<NetworkSpec> =>
  aSpec({ driverConfig: { name: "wire" }, network: "here", ...spec });

const invalid = (why: string) => refuse("invalid-argument", why);
const inUse = (why: string) => refuse("failed-precondition", why);

test("a network is created, found by ID or name, listed by every filter, and removed", () => {
  const api = new ControlCaller();
  const labels = { tier: "data" };
  const spec = aSpec({ annotations: { name: "back", labels }, attachable: true });
  const { network } = api.resultOf("CreateNetwork", { spec });
  expect(network).toMatchObject({ id: "id-1", spec: { attachable: true } });
  expect(api.resultOf("GetNetwork", { name: "back" }).network).toEqual(network);
  const count = (filters: object) => api.resultOf("ListNetworks", { filters }).networks.length;
  expect([
    count({ names: ["back"], idPrefixes: ["id"], namePrefixes: ["b"], labels }),
    count({ names: ["front"] }),
    count({ idPrefixes: ["x"] }),
    count({ namePrefixes: ["x"] }),
    count({ labels: { tier: "web" } }),
  ]).toEqual([1, 0, 0, 0, 0]);
  expect(api.call("CreateNetwork", { spec: aSpec() })).toEqual(
    refuse("already-exists", "network back already exists"),
  );
  api.resultOf("RemoveNetwork", { name: "back" });
  expect(api.call("RemoveNetwork", { networkId: "id-1" })).toEqual(
    refuse("not-found", "network id-1 not found"),
  );
});

function dual(subnet: string, more: object = {}) {
  return aSpec({ ipv6Enabled: true, ipam: { configs: [{ subnet, ...more }] } });
}

test.each([
  [aSpec({ annotations: { name: "" } }), "invalid-argument", "name must be provided"],
  [aSpec({ driverConfig: { name: "" } }), "invalid-argument", "if driver is specified"],
  [aSpec({ driverConfig: { name: "weave" } }), "invalid-argument", "weave is not supported"],
  [withPlugin({ driverConfig: { name: "swarmkit" } }), "invalid-argument", "is not supported"],
  [withPlugin({ network: "back" }), "invalid-argument", "choose another name"],
  [withPlugin({ internal: true }), "invalid-argument", "cannot be combined"],
  [withPlugin({ ipv6Enabled: true }), "invalid-argument", "cannot be combined"],
  [withPlugin(withPool({ subnet: "10.1.0.0/24" })), "invalid-argument", "cannot be combined"],
  [
    withPlugin({ driverConfig: { name: "wire", options: { a: "b" } } }),
    "invalid-argument",
    "cannot be combined",
  ],
  [withOption("com.docker.network.driver.mtu", "9k"), "invalid-argument", "from 68 to 65535"],
  [
    withOption("com.docker.network.enable_ipv4", "false"),
    "invalid-argument",
    "the network would have no addresses",
  ],
  [withOption("data-path-port", "80"), "invalid-argument", "from 1024 to 65535"],
  [aSpec({ ipam: { driver: { name: "dhcp" } } }), "invalid-argument", "dhcp is not supported"],
  [aSpec({ ingress: true, attachable: true }), "invalid-argument", "cannot be attachable"],
  [aSpec({ ingress: true, driverConfig: { name: "bridge" } }), "unimplemented", "overlay driver"],
  [withPool({ subnet: "fd00::/64" }), "invalid-argument", "create the network with IPv6 enabled"],
  [dual("fd00::/112"), "invalid-argument", "use a /96 or larger subnet"],
  [dual("fd00::x/64"), "invalid-argument", "invalid subnet fd00::x/64"],
  [dual("fd00::/64", { gateway: "fd01::1" }), "invalid-argument", "does not contain gateway"],
  [dual("fd00::/64", { range: "fd00::/80" }), "invalid-argument", "remove the IP range"],
  [withPool({ subnet: "10.1.0.0" }), "invalid-argument", "invalid subnet 10.1.0.0"],
  [withPool({ subnet: "010.1.0.0/24" }), "invalid-argument", "010.1.0.0/24: an octet has a"],
  [withPool({ gateway: "10.1.0.1" }), "invalid-argument", "invalid subnet"],
  [withPool({ subnet: "10.1.0.0/24", range: "x" }), "invalid-argument", "invalid range x"],
  [
    withPool({ subnet: "10.1.0.0/24", range: "10.1.0.0/23" }),
    "invalid-argument",
    "subnet 10.1.0.0/24 does not contain range 10.1.0.0/23",
  ],
  [withPool({ subnet: "10.1.0.0/24", gateway: "x" }), "invalid-argument", "invalid gateway x"],
  [
    withPool({ subnet: "10.1.0.0/24", gateway: "10.1.1.1" }),
    "invalid-argument",
    "subnet 10.1.0.0/24 does not contain gateway 10.1.1.1",
  ],
  [
    withPool({ subnet: "10.1.1.1/32" }),
    "invalid-argument",
    "subnet 10.1.1.1/32 has only one address, which the gateway uses; choose a larger subnet",
  ],
  [
    {
      ...withPool({ subnet: "10.1.0.0/24" }),
      driverConfig: { name: "bridge" },
    },
    "invalid-argument",
    "addresses on a bridge network are assigned by each node, not by the swarm",
  ],
  [
    aSpec({ annotations: { name: "x", labels: { "com.docker.swarm.predefined": "true" } } }),
    "permission-denied",
    "reserved for predefined networks",
  ],
])("an invalid spec is rejected: %j", (spec, code, message) => {
  expect(new ControlCaller().call("CreateNetwork", { spec })).toEqual({
    ok: false,
    code,
    message: expect.stringContaining(message),
  });
});

test("the name none is reserved, but a stored network keeps it", () => {
  const name = "none";
  const api = new ControlCaller();
  const spec = aSpec({ annotations: { name } });
  expect(api.call("CreateNetwork", { spec })).toMatchObject({ code: "permission-denied" });
  api.add("network", getCodec("Network").create({ id: "old", spec }));
  expect(api.call("CreateNetwork", { spec })).toMatchObject({ code: "already-exists" });
  expect(api.resultOf("GetNetwork", { name }).network?.id).toBe("old");
  expect(api.call("RemoveNetwork", { name }).ok).toBe(true);
});

test("subnets cannot overlap between networks or within one", () => {
  const api = new ControlCaller();
  const subnets = (name: string, ...configs: readonly string[]) => ({
    spec: {
      annotations: { name },
      ipam: { configs: configs.map((subnet) => ({ subnet })) },
    },
  });
  api.resultOf("CreateNetwork", subnets("front", "10.1.0.0/16"));
  expect([
    api.call("CreateNetwork", subnets("back", "10.1.2.0/24")),
    api.call("CreateNetwork", subnets("back", "10.2.0.0/24", "10.2.0.0/25")),
  ]).toEqual([
    invalid(
      "ipam configuration: subnet 10.1.2.0/24 overlaps with network front; choose a different subnet",
    ),
    invalid(
      "ipam configuration: subnet 10.2.0.0/25 overlaps with network back; choose a different subnet",
    ),
  ]);
});

test("there is one ingress network at most", () => {
  const api = new ControlCaller();
  api.resultOf("CreateNetwork", { spec: aSpec({ ingress: true }) });
  const spec = { annotations: { name: "other" }, ingress: true };
  expect(api.call("CreateNetwork", { spec })).toEqual(
    refuse("already-exists", "ingress network (back) is already present"),
  );
});

describe("a network is not removed", () => {
  const aNetwork = (parts: DeepPartial<NetworkSpec> = {}) =>
    getCodec("Network").create({ id: "net", spec: aSpec(parts) });
  const remove = (api: ControlCaller) => api.call("RemoveNetwork", { networkId: "net" });

  test("while a service references it in either spec field", () => {
    for (const spec of [
      { networks: [{ target: "net" }] },
      { task: { networks: [{ target: "net" }] } },
    ]) {
      const api = new ControlCaller().add("network", aNetwork()).add("service", aService({ spec }));
      expect(remove(api)).toEqual(inUse("network back is in use by service web"));
    }
  });

  test("while a task that may run is attached to it", () => {
    const networks = [{ network: { id: "net" } }];
    const running = { id: "running", networks, status: { state: "RUNNING" } } as const;
    const ended = { id: "ended", networks, status: { state: "FAILED" } } as const;
    const api = new ControlCaller().add("network", aNetwork()).add("task", aTask(ended));
    api.add("task", aTask(running));
    expect(remove(api)).toEqual(inUse("network back is in use by task running"));
    expect(
      remove(new ControlCaller().add("network", aNetwork()).add("task", aTask(ended))),
    ).toEqual({ ok: true, value: {} });
  });

  test("while it is the ingress network and ports are published through it", () => {
    const ports = [{ targetPort: 80, publishMode: "INGRESS" }] as const;
    const api = new ControlCaller()
      .add("network", aNetwork({ ingress: true }))
      .add("service", aService({ spec: { endpoint: { ports } } }));
    const why = "ingress network cannot be removed because service web publishes ports through it";
    expect(remove(api)).toEqual(inUse(why));
  });

  test("when it is predefined", () => {
    const labels = { "com.docker.swarm.predefined": "true" };
    const api = new ControlCaller().add("network", aNetwork({ annotations: { labels } }));
    expect(remove(api)).toEqual(
      inUse("network back is a pre-defined network and cannot be removed"),
    );
  });
});

test.each([
  ["MANAGER", "network-plugins", true],
  ["MANAGER", "stateful", false],
  ["WORKER", "stateful", true],
] as const)("a plugin's network beside a %s with %s is accepted: %s", (role, features, ok) => {
  const description = { engine: { labels: { "swarmkit.ts.features": features } } };
  const api = new ControlCaller().add("node", aNode({ role, description }));
  expect(api.call("CreateNetwork", { spec: withPlugin() })).toMatchObject({ ok });
});
