import { expect, test } from "vitest";
import { aCluster } from "../../testing/builders.ts";
import { StatefulWorld, toPolicyLabels } from "../../testing/stateful-world.ts";
import { findDownNodes } from "./down-nodes.ts";

const hour = 3_600_000;

test("a down node is removed only after the period, and only if it is a worker that nothing awaits", () => {
  const world = new StatefulWorld(4);
  world.deploy(1, { hasVolume: true, policies: { "sticky-volumes": "true" } });
  world.scale(0);
  world.harness.patch("node", "node-2", { role: "MANAGER" });
  for (const id of ["node-1", "node-2", "node-3"]) world.setNode(id, { state: "DOWN" });
  const { harness } = world;
  const findAfter = (spanMs: number) =>
    findDownNodes(harness.view, harness.now + spanMs).map(({ id }) => id);
  expect(findAfter(1000 * hour)).toEqual([]);
  const labels = toPolicyLabels({ "remove-down-nodes-after": "1h" });
  const { id, spec } = aCluster({ spec: { annotations: { name: "default", labels } } });
  harness.patch("cluster", id, { spec });
  expect([findAfter(hour - 1), findAfter(hour)]).toEqual([[], ["node-3"]]);
});
