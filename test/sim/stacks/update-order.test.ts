// Which pods safe updates may run twice.
import { expect, test } from "vitest";
import { findOrder } from "../../../packages/spec/src/releases/update-rules.ts";
import { findCluster } from "../../../packages/spec/src/swarm-state.ts";
import { Swarm } from "./user-swarm.ts";

test.each([
  ["", "", "preferred"],
  ["devices: [/dev/ttyUSB0]", "", "STOP_FIRST"],
  ["", "devices: [/dev/ttyUSB0]", "STOP_FIRST"],
  ["volumes: ['/dev/ttyUSB0:/dev/ttyUSB0']", "", "STOP_FIRST"],
  ["", "volumes: ['data:/data']", "STOP_FIRST"],
])("the order of a pod with '%s' and a sidecar with '%s' is %s", async (main, side, order) => {
  const swarm = new Swarm(1, [
    { id: "node-1", engineLabels: { "swarmkit.ts.feature.pods": "true" } },
  ]);
  await swarm.ctl("cluster update --defaults safe");
  await swarm.ctl("stack deploy --detach", {
    "compose.yaml": `services:
  web: {image: web, ports: ['80:80'], ${main}}
  side: {image: side, network_mode: 'service:web', ${side}}
volumes: {data: {}}`,
  });
  const cluster = findCluster(swarm.view)?.spec;
  const services = swarm.view.find("service", { by: "all" });
  expect(services.map((it) => findOrder(it, cluster, false))).toEqual([order]);
});
