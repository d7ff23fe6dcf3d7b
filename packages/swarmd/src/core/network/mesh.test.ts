import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { EndpointMap } from "./endpoint-map.ts";
import { planMesh } from "./mesh.ts";
import { insideMeshScript } from "./mesh-rules.ts";

/** The service publishes 80 and 81 to container port 8080. Task N has the address 10.0.0.N. */
function listRules(...differences: Record<string, number>[]) {
  const ports = [80, 81].map((publishedPort) => ({ publishedPort, targetPort: 8080 }));
  const endpoints = differences.map((targetPorts, index) => ({
    id: `task-${index}`,
    taskId: `task-${index}`,
    networkId: "ingress",
    serviceId: "web",
    address: `10.0.0.${index + 1}/24`,
    state: "ACTIVE",
    targetPorts,
  }));
  const map = new EndpointMap();
  const networks = [{ id: "ingress", ingress: true }];
  const services = [{ id: "web", ports }];
  map.take(getCodec("EndpointsMessage").create({ networks, endpoints, services }));
  const script = insideMeshScript(planMesh(map, { id: "node", ownTasks: undefined }));
  return [...script.matchAll(/dport (\d+) dnat .* map \{ (.*) \}/g)].map(
    ([, port, targets]) => `${port}: ${targets.replace(/\d+ : 10\.0\.0\./g, "")}`,
  );
}

test.each([
  ["its own container port", [{}, { "TCP/80": 3000 }], "80: 1 . 8080, 2 . 3000"],
  ["nothing for a port that its version lacks", [{}, { "TCP/80": 0 }], "80: 1 . 8080"],
  ["a port that no running version has", [{ "TCP/80": 0 }], "80: 1 . 8080"],
])("while two versions run, a task gets %s", (_, differences, rule) => {
  const other = differences.map((_, index) => `${index + 1} . 8080`).join(", ");
  expect(listRules(...differences)).toEqual([rule, `81: ${other}`]);
});
