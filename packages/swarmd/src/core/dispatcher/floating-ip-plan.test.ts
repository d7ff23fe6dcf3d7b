import { floatingIpPolicy } from "@swarmkit/spec/floating-ip";
import { reportedLabels } from "@swarmkit/spec/labels";
import { withPolicy } from "@swarmkit/spec/policies";
import { toSwarmState } from "@swarmkit/spec/swarm-state";
import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import type { ReadView } from "../store/types.ts";
import { ClusterInfo } from "./cluster-info.ts";

test("all nodes learn of a new floating IP, and only those that report learn of new peers", () => {
  const info = new ClusterInfo();
  const notified = (address: string, source: string) => {
    const labels = { [reportedLabels.floatingIp]: JSON.stringify({ source }) };
    const node = [aNode({ id: "a", description: { engine: { labels } } }), aNode({ id: "b" })];
    const cluster = [
      { ...aCluster(), spec: withPolicy(aCluster().spec, floatingIpPolicy, address) },
    ];
    const needsPlan = info.setFloatingIp(toSwarmState({ cluster, node }) as ReadView);
    return node.filter((it) => needsPlan?.(it)).map(({ id }) => id);
  };
  expect(notified("192.0.2.100", "192.0.2.1")).toEqual(["a", "b"]);
  expect(notified("192.0.2.100", "192.0.2.1")).toEqual([]);
  expect(notified("192.0.2.100", "192.0.2.2")).toEqual(["a"]);
  expect(notified("", "192.0.2.2")).toEqual(["a", "b"]);
});
