import { gatewayLabels, gatewayName } from "@swarmkit/spec/gateway";
import { leaderFeatures } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { GatewayUpgrader } from "./gateway-upgrader.ts";

const timeout = "--entryPoints.https.transport.respondingTimeouts.readTimeout=";
const withFeatures = (features) =>
  aNode({ id: "edge", description: { engine: { labels: { "swarmkit.ts.features": features } } } });

function start(value, features = leaderFeatures.join()) {
  const world = new ComponentHarness([new GatewayUpgrader()]);
  const annotations = { name: gatewayName, labels: gatewayLabels };
  const task = { container: { args: ["--log.level=DEBUG", timeout + value] } };
  world.create("node", withFeatures(features));
  world.create("service", aService({ id: "gateway", spec: { annotations, task, global: {} } }));
  world.create("task", aTask({ serviceId: "gateway", nodeId: "edge", desiredState: "RUNNING" }));
  world.start();
  return { world, argsOf: () => world.get("service", "gateway").spec.task.container.args };
}

test("updates the gateway once the last proxy's node is upgraded, and accepts a rollback", () => {
  const { world, argsOf } = start("0", "stateful");
  expect(argsOf()).toContain(`${timeout}0`);
  world.patch("node", "edge", { description: withFeatures(leaderFeatures.join()).description });
  expect(argsOf()).toEqual(["--log.level=DEBUG", expect.stringContaining(`${timeout}10m`)]);
  const { previousSpec: spec } = world.get("service", "gateway");
  world.patch("service", "gateway", {
    spec,
    updateStatus: { state: "ROLLBACK_COMPLETED", message: "" },
  });
  expect(argsOf()).toContain(`${timeout}0`);
});

test.each(["0s", "30"])("keeps the user's timeout of %s", (value) => {
  expect(start(value).argsOf()).toContain(timeout + value);
});
