import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { toPolicyLabels } from "../../testing/stateful-world.ts";
import { DownNodeReaper } from "./down-node-reaper.ts";

/** A leader that has just started, with a worker that has been down for an hour. */
function prepare(after: string) {
  const removed: string[] = [];
  const reaper = new DownNodeReaper({
    findCertificateExpiry: () => undefined,
    downNodeRemoved: (nodeId) => removed.push(nodeId),
  });
  const harness = new ComponentHarness([reaper]);
  const labels = toPolicyLabels({ "remove-down-nodes-after": after });
  const cluster = aCluster({ spec: { annotations: { name: "default", labels } } });
  harness.create("cluster", cluster);
  harness.create("node", aNode({ id: "node-1", status: { state: "DOWN" } }));
  harness.advance(3_600_000);
  harness.start();
  const blacklist = () => Object.keys(harness.get("cluster", cluster.id).blacklistedCertificates);
  return { blacklist, harness, reaper, removed };
}

test("there is no deadline without the policy", () => {
  expect(prepare("never").reaper.nextDeadline()).toBeUndefined();
});

test("a new leader gives a node 30 seconds to reconnect, then removes and blacklists it", () => {
  const { blacklist, harness, removed } = prepare("1m");
  harness.advance(29_999);
  expect(removed).toEqual([]);
  harness.advance(1);
  expect([removed, blacklist(), harness.view.count("node")]).toEqual([["node-1"], ["node-1"], 0]);
});

test("a node is kept if its return has not been committed yet", () => {
  const { harness, removed } = prepare("1m");
  const node = harness.get("node", "node-1");
  const status = { ...node.status, state: "READY" } as const;
  harness.batch((store) => store.update((tx) => tx.update("node", { ...node, status })));
  harness.advance(30_000);
  expect([removed, harness.view.count("node")]).toEqual([[], 1]);
});
