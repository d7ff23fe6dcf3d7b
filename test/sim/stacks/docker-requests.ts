// Sends a Control API request as a Docker client would.
import { onTestFinished } from "vitest";
import type {
  DeepPartial,
  MessageTypes,
  NetworkSpec,
  NodeSpec,
  ServiceSpec,
} from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  toDockerNetwork,
  toDockerNode,
  toDockerService,
} from "../../../packages/spec/src/docker/index.ts";
import { writeJson } from "../../../packages/spec/src/template/index.ts";
import { warningRecords } from "../../../packages/swarmd/src/core/records/warnings.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import {
  ask,
  DockerApiWorld,
} from "../../../packages/swarmd/src/shell/docker-api/testing/docker-api-world.ts";
import { present } from "../engine/present.ts";

/** The fields of the requests that create or update a network, a node or a service. */
interface ControlRequest {
  readonly nodeId?: string;
  readonly serviceId?: string;
  readonly rollback?: string;
  readonly spec: NetworkSpec & NodeSpec & ServiceSpec;
}

function toDockerRequest(name: string, request: ControlRequest, view: ReadView) {
  const { nodeId = "", rollback = "NONE", serviceId = "", spec } = request;
  const parts: object = { spec, ipam: spec.ipam, driverState: spec.driverConfig };
  const show = <Type extends "Network" | "Node" | "Service">(
    type: Type,
    convert: (object: MessageTypes[Type]) => Parameters<typeof writeJson>[0],
  ) =>
    JSON.parse(writeJson(convert(getCodec(type).create(parts as DeepPartial<MessageTypes[Type]>))));
  const version = (table: "node" | "service", id: string) =>
    view.get(table, id)?.meta.version.index;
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
      headers: { "x-registry-auth": spec.task.container?.pullOptions?.registryAuth ?? "" },
    };
  return {
    path: `/services/${serviceId}/update?version=${version("service", serviceId)}&rollback=${rollback.toLowerCase()}`,
    body,
  };
}

/** Returns the response, or else the event for a route that has no field for warnings. `keyId` is a user's. */
export async function sendToDockerApi(
  { view }: { readonly view: ReadView },
  name: string,
  request: ControlRequest,
  keyId?: string,
): Promise<string> {
  const docker = new DockerApiWorld();
  onTestFinished(() => docker.close());
  docker.control.change((tx) => tx.remove("node", "node1"));
  for (const table of [
    "extension",
    "resource",
    "node",
    "network",
    "secret",
    "service",
    "task",
  ] as const)
    docker.control.add(table, ...view.find(table, { by: "all" }));
  await docker.open();
  const { store } = docker.control;
  const { text } = await ask(keyId ? await docker.listenAs(keyId) : docker.socketPath, {
    method: "POST",
    ...toDockerRequest(name, request, store.view()),
  });
  if (text !== "") return Object.values(JSON.parse(text)).join();
  const warning = store.view().get("resource", `${warningRecords.namePrefix}latest`);
  return warningRecords.read(present(warning, "the warning")).message;
}
