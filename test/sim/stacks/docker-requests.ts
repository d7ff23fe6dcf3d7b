// Sends a Control API request as a Docker client would.
import { onTestFinished } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  toDockerNetwork,
  toDockerNode,
  toDockerService,
} from "../../../packages/spec/src/docker/index.ts";
import { writeJson } from "../../../packages/spec/src/template/index.ts";
import { warningRecords } from "../../../packages/swarmd/src/core/records/warnings.ts";
import { DockerApiWorld } from "../../../packages/swarmd/src/shell/docker-api/testing/docker-api-world.ts";

function toDockerRequest(name, { nodeId, rollback, serviceId, spec }, view) {
  const show = (type, convert) =>
    JSON.parse(
      writeJson(
        convert(getCodec(type).create({ spec, ipam: spec.ipam, driverState: spec.driverConfig })),
      ),
    );
  const version = (table, id) => view.get(table, id).meta.version.index;
  if (name === "CreateNetwork")
    return { path: "/networks/create", body: show("Network", toDockerNetwork) };
  if (name === "UpdateNode")
    return {
      path: `/nodes/${nodeId}/update?version=${version("node", nodeId)}`,
      body: show("Node", toDockerNode).Spec,
    };
  const body = show("Service", toDockerService).Spec;
  if (name === "CreateService")
    return {
      path: "/services/create",
      body,
      headers: { "x-registry-auth": spec.task.container.pullOptions?.registryAuth ?? "" },
    };
  return {
    path: `/services/${serviceId}/update?version=${version("service", serviceId)}&rollback=${rollback.toLowerCase()}`,
    body,
  };
}

/** Returns the response, or else the event for a route that has no field for warnings. */
export async function sendToDockerApi({ view }, name, request) {
  const docker = new DockerApiWorld();
  onTestFinished(() => docker.close());
  docker.control.change((tx) => tx.remove("node", "node1"));
  for (const table of ["extension", "resource", "node", "network", "secret", "service", "task"])
    docker.control.add(table, ...view.find(table, { by: "all" }));
  await docker.open();
  const { store } = docker.control;
  const { text } = await docker.ask({
    method: "POST",
    ...toDockerRequest(name, request, store.view()),
  });
  if (text !== "") return Object.values(JSON.parse(text)).join();
  return warningRecords.read(store.view().get("resource", `${warningRecords.namePrefix}latest`))
    .message;
}
