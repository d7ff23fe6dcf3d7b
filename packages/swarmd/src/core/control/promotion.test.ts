import { leaderFeatures } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { aCluster, aNode, aService } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";

test.each([
  ["an older node", [], "false", false],
  ["an older node with --allow-mixed-managers", [], "true", true],
  ["a current node", leaderFeatures, "false", true],
])(
  "a policy and the promotion of %s are judged alike in both orders",
  (_, features, mixed, isAllowed) => {
    const engine = { labels: { "swarmkit.ts.features": features.join() } };
    const cluster = aCluster({
      spec: {
        annotations: { name: "default", labels: { "swarmkit.ts.allow-mixed-managers": mixed } },
      },
    });
    const { spec } = aService({
      spec: { annotations: { name: "db", labels: { "swarmkit.ts.sticky-volumes": "true" } } },
    });
    const create = (api) => api.call("CreateService", { spec });
    const promote = (api) => {
      const { node } = api.resultOf("GetNode", { nodeId: "n" });
      return api.call("UpdateNode", {
        nodeId: "n",
        nodeVersion: node.meta.version,
        spec: { ...node.spec, desiredRole: "MANAGER" },
      });
    };
    for (const steps of [
      [create, promote],
      [promote, create],
    ]) {
      const api = new ControlCaller()
        .add("cluster", cluster)
        .add("node", aNode({ id: "n", description: { engine } }));
      expect(steps.map((step) => step(api).ok)).toEqual([true, isAllowed]);
    }
  },
);
