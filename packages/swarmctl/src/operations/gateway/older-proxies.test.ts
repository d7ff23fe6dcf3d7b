import { expect, test } from "vitest";
import { aNode, aService, aTask, statefulEngine } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

test.each([
  [undefined, ["auth=staff"], true],
  [undefined, [], false],
  [statefulEngine(), ["auth=staff"], false],
])(
  "gateway status names a proxy that lacks a route's options or the client limit (%#)",
  async (engine, options, is) => {
    const [node, service] = [
      aNode("a", { description: { hostname: "a", engine } }),
      aService("gw"),
    ];
    const tasks = [aTask("gw", 0, { nodeId: node.id })];
    const handlers = {
      ...fakeCluster({ nodes: [node], services: [service], tasks }),
      GetGateway: () => ({ serviceId: service.id, routes: [{ host: "a.test", options }] }),
    };
    const { stderr, stdout } = await runSwarmctl("gateway status", { handlers });
    expect(stdout).toContain("Gateway: enabled");
    expect(stdout.includes("the proxies on a do not serve a.test")).toBe(is);
    expect(stderr.includes("on a does not limit")).toBe(engine === undefined);
  },
);
