import { addressPoolPolicy } from "@swarmkit/spec/overlay";
import { withPolicy } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";

test("exhausted pools refuse only the networks that need a subnet from them", () => {
  const api = new ControlCaller().add("cluster", aCluster({ defaultAddressPool: ["10.5.0.0/24"] }));
  const create = (name, more = {}) =>
    api.call("CreateNetwork", { spec: { annotations: { name }, ...more } });
  const having = (subnet) => ({ ipam: { configs: [{ subnet }] } });
  expect(create("first", having("10.5.0.0/24")).ok).toBe(true);
  expect(create("second").message).toContain("the default address pools have no free subnet");
  expect(create("first").code).toBe("already-exists");
  expect(create("chosen", having("10.6.0.0/24")).ok).toBe(true);
  expect(create("local", { driverConfig: { name: "bridge" } }).ok).toBe(true);
});

test("new pools need room beside the hosts' networks, and stored pools block no update", () => {
  const api = new ControlCaller().add("cluster", aCluster());
  const setPool = (...pools) => {
    const [{ id, meta, spec }] = api.resultOf("ListClusters", {}).clusters;
    const changed = withPolicy(spec, addressPoolPolicy, pools);
    return api.call("UpdateCluster", {
      clusterId: id,
      clusterVersion: meta.version,
      spec: changed,
    });
  };
  expect(setPool("172.20.0.0/16").ok).toBe(true);
  const engine = { labels: { "swarmkit.ts.host-subnets": "10.0.0.0/8,172.20.0.0/16" } };
  api.add("node", aNode({ description: { hostname: "used", engine } }));
  expect(setPool("172.20.0.0/16").ok).toBe(true);
  expect(setPool("172.20.8.0/21").message).toContain("(172.20.0.0/16 on used)");
  expect(setPool("172.20.0.0/15").ok).toBe(true);
  expect(setPool().ok).toBe(true);
});

test.each([
  ["10.5.0.0/24", false],
  ["10.0.0.0/8", true],
])("the last subnet, which a host's %s overlaps, is given out: %s", (ofHost, isGiven) => {
  const engine = { labels: { "swarmkit.ts.host-subnets": ofHost } };
  const api = new ControlCaller()
    .add("cluster", aCluster({ defaultAddressPool: ["10.5.0.0/23"] }))
    .add("node", aNode({ description: { engine } }));
  const ipam = { configs: [{ subnet: "10.5.1.0/24" }] };
  api.resultOf("CreateNetwork", { spec: { annotations: { name: "first" }, ipam } });
  expect(api.call("CreateNetwork", { spec: { annotations: { name: "last" } } }).ok).toBe(isGiven);
});
