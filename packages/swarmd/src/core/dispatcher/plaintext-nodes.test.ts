import { networkHindranceOf } from "@swarmkit/spec/overlay";
import { supportsOverlays } from "@swarmkit/spec/problems";
import { swarmdVersionLabel } from "@swarmkit/spec/swarmd-version";
import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { DispatcherWorld } from "../../testing/dispatcher-world.ts";

const encrypting = aCluster({
  spec: { annotations: { name: "default", labels: { "swarmkit.ts.encrypt-networks": "true" } } },
});
const current = { "swarmkit.ts.features": "encrypt-networks" };
const key = { "swarmkit.ts.tunnel-key": `${"A".repeat(43)}=` };
const plugins = [{ type: "Network", name: "overlay" }];
const nodeWith = (labels) => aNode({ id: "n", description: { engine: { plugins, labels } } });
const kinds = [
  ["Docker", {}, "a current swarmd"],
  ["an older swarmd", key, "a current swarmd"],
  ["no WireGuard", current, "wireguard-tools"],
];

function enable(labels) {
  const api = new ControlCaller().add("cluster", aCluster()).add("node", nodeWith(labels));
  return api.call("UpdateCluster", {
    clusterId: "cluster-1",
    clusterVersion: { index: 1 },
    spec: encrypting.spec,
  });
}

function join(labels) {
  const world = new DispatcherWorld();
  world.harness.create("cluster", encrypting);
  world.harness.create("node", aNode({ id: "n" }));
  world.harness.start();
  const register = (description = nodeWith(labels).description) => {
    world.proposeSession("n", { description });
    world.harness.settle();
    return world.node("n");
  };
  return { world, register };
}

test("a current node with WireGuard is accepted before and after the policy is set", () => {
  expect(enable({ ...current, ...key }).ok).toBe(true);
  expect(supportsOverlays(join({ ...current, ...key }).register())).toBe(true);
});

test.each(kinds)("a node with %s prevents the policy", (_, labels, need) => {
  expect(enable(labels).message).toContain(`needs ${need}`);
});

test.each(kinds)(
  "a later node with %s has no overlay networks until the policy ends",
  (_, labels, need) => {
    const { world, register } = join(labels);
    const excluded = register();
    expect(supportsOverlays(excluded)).toBe(false);
    expect(networkHindranceOf(excluded.description.engine)).toContain(need);
    world.take();
    world.harness.patch("cluster", "cluster-1", { spec: aCluster().spec });
    expect(world.take()).toMatchObject([{ kind: "close" }]);
    expect(supportsOverlays(register())).toBe(true);
  },
);

test.each([
  [encrypting, key, false],
  [encrypting, current, true],
  [aCluster(), key, true],
])(
  "only a node that knows the policy is promoted while it is set (%#)",
  (cluster, labels, isAccepted) => {
    const node = nodeWith(labels);
    const api = new ControlCaller().add("node", node).add("cluster", cluster);
    const spec = { ...node.spec, desiredRole: "MANAGER" };
    expect(api.call("UpdateNode", { nodeId: "n", nodeVersion: { index: 1 }, spec }).ok).toBe(
      isAccepted,
    );
  },
);

test.each([
  ["is still starting", {}, true],
  ["reports a reason", { "swarmkit.ts.networks": "no nft" }, false],
  ["now runs processes", { "swarmkit.ts.executor": "process" }, false],
])(
  "a rebooted node keeps overlay networks only until it knows better: it %s",
  (_, more, keepsThem) => {
    const labels = { ...current, [swarmdVersionLabel]: "0.3.0" };
    const { register } = join({ ...labels, ...key });
    register();
    const { description } = aNode({ description: { engine: { labels: { ...labels, ...more } } } });
    expect(supportsOverlays(register(description))).toBe(keepsThem);
  },
);
