// The containers of a swarm network: `network connect` and `disconnect`, and their part in `inspect` and `rm`.
import type { Network, Task } from "@swarmkit/proto/types";
import {
  attachedContainerId,
  attachedNames,
  attachedNetworkId,
} from "@swarmkit/spec/container-attachment";
import type { TemplateValue } from "@swarmkit/spec/template";
import { isNetworkUnused } from "../../../core/control/networks.ts";
import type { EndpointConfig } from "../../../core/docker-api/create-body.ts";
import { endpointFields, type Fields } from "../../../core/docker-api/create-fields.ts";
import { isBuiltInNetwork, toSettings } from "../../../core/docker-api/endpoint-config.ts";
import { type FieldVersion, readFields } from "../../../core/docker-api/read-fields.ts";
import { hostOf, knowsStandalone } from "../../../core/model/engine-support.ts";
import { type Answer, answerEmpty } from "../http/answer.ts";
import { ApiProblem, take } from "../http/api-problem.ts";
import { readJsonText } from "../http/read-request.ts";
import { type ApiCall, isDeployer, type Route } from "../http/route.ts";
import { findNetwork } from "../swarm/built-in-networks.ts";
import type { Engines } from "./engines.ts";
import { locateContainer } from "./find-container.ts";
import { belongsToService, inspectContainer } from "./inspected-container.ts";
import { removeRun } from "./runs/remove-run.ts";
import { isOver, listRuns } from "./runs/run-services.ts";
import {
  type ContainerOnNode,
  detach,
  detachIfAllStopped,
  listAttachments,
  listNetworkAttachments,
} from "./standalone/attachments.ts";
import {
  changeEndpoint,
  connectNetwork,
  connectOnEngine,
  reconnectNetwork,
} from "./standalone/container-networks.ts";

interface MemberBody {
  readonly Container?: string;
  readonly EndpointConfig?: EndpointConfig;
  readonly Force?: boolean;
}

interface MemberRequest {
  readonly body: MemberBody;
  readonly container: ContainerOnNode & { readonly isRunning: boolean };
  readonly name: string;
  /** Undefined for the networks that every engine has. */
  readonly network: Network | undefined;
  /** Undefined if the container is not connected to the network. */
  readonly endpoint: EndpointConfig | undefined;
}

const memberFields: Fields = {
  Container: { kind: "text" },
  EndpointConfig: { kind: "object", fields: endpointFields },
  Force: { kind: "flag" },
};

export function memberRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return [
    { method: "POST", path: "/networks/{id}/connect", answer: (call) => connect(open(call)) },
    { method: "POST", path: "/networks/{id}/disconnect", answer: (call) => disconnect(open(call)) },
  ];
}

async function connect(engines: Engines): Promise<Answer> {
  const { body, container, endpoint, name, network } = await readRequest(engines);
  const config = body.EndpointConfig ?? {};
  if (network === undefined) await connectOnEngine(engines, container, name, toSettings(config));
  else if (endpoint === undefined) await connectNetwork(engines, container, network, config);
  else if (!container.isRunning)
    await reconnectNetwork(engines.detached(), container, network, { old: endpoint, config });
  else
    throw new ApiProblem(
      403,
      `endpoint with name ${body.Container} already exists in network ${name}`,
    );
  return answerEmpty();
}

async function disconnect(engines: Engines): Promise<Answer> {
  const { body, container, name, network } = await readRequest(engines);
  await changeEndpoint(engines, container, name, "disconnect", { Force: body.Force });
  const { swarm } = engines.detached();
  for (const task of await listAttachments(swarm, container)) {
    if (attachedNetworkId(task) === network?.id) await detach(swarm, task.id);
  }
  return answerEmpty();
}

async function readRequest(engines: Engines): Promise<MemberRequest> {
  const { call, swarm } = engines;
  const { body, newest } = take(readFields<MemberBody>(await readJsonText(call), memberFields));
  if (!body.Container) throw new ApiProblem(400, "Container is required");
  const reference = call.parameters["id"] ?? "";
  const place = await locateContainer(engines, body.Container);
  const info = "run" in place ? undefined : await inspectContainer(engines, place);
  if ("run" in place || info === undefined || belongsToService(info)) {
    const remedy = "use docker service update --network-add or --network-rm";
    throw new ApiProblem(501, `this container uses the networks of its service; ${remedy}`);
  }
  const container = { node: place.node, containerId: info.Id, isRunning: info.State.Running };
  await checkNode(engines, container, newest);
  const connected = info.NetworkSettings.Networks ?? {};
  const network = await findSwarmNetwork(swarm, reference, Object.hasOwn(connected, reference));
  const name = network?.spec.annotations.name ?? reference;
  return {
    body,
    container,
    name,
    network: isBuiltInNetwork(name) ? undefined : network,
    endpoint: Object.hasOwn(connected, name) ? connected[name] : undefined,
  };
}

/** A stopped container can be disconnected from a network that has been removed. */
async function findSwarmNetwork(
  swarm: Engines["swarm"],
  reference: string,
  mayBeRemoved: boolean,
): Promise<Network | undefined> {
  if (isBuiltInNetwork(reference)) return undefined;
  if (!mayBeRemoved) return await findNetwork(swarm, reference);
  return (await swarm.call("ListNetworks", { filters: { names: [reference] } })).networks[0];
}

async function checkNode(
  engines: Engines,
  { node }: ContainerOnNode,
  newest: FieldVersion | undefined,
): Promise<void> {
  if (!knowsStandalone(node)) {
    throw new ApiProblem(
      501,
      `upgrade swarmd on node ${hostOf(node)} to change this container's networks`,
    );
  }
  if (newest !== undefined && newest.since > (await engines.versionOf(node))) {
    throw new ApiProblem(
      400,
      `${newest.path} requires a newer Docker Engine on node ${hostOf(node)}`,
    );
  }
}

/** As in Docker, only running containers prevent the removal of a network. Stopped ones keep their addresses if it stays. */
export async function freeNetwork(engines: Engines, network: Network): Promise<void> {
  // Standalone containers belong to administrators.
  if (isDeployer(engines.call)) return;
  const names = [network.id, network.spec.annotations.name];
  for (const run of await listRuns(engines.swarm)) {
    const isMember = run.service.spec.task.networks.some(({ target }) => names.includes(target));
    if (isMember && isOver(run)) await removeRun(engines, run.service.id);
  }
  const tasks = await listNetworkAttachments(engines.swarm, network);
  const taskIds = tasks.map(({ id }) => id);
  if (engines.swarm.measure((view) => isNetworkUnused(view, network, taskIds)))
    await detachIfAllStopped(engines, tasks);
}

/** Returns the running standalone containers by ID, as `network inspect` shows them. */
export async function describeMembers(
  { swarm }: Engines,
  network: Network,
): Promise<Readonly<Record<string, TemplateValue>>> {
  const tasks = await listNetworkAttachments(swarm, network);
  const running = tasks.filter((task) => attachedNames(task).length > 0);
  return Object.fromEntries(running.map((task) => [attachedContainerId(task), describe(task)]));
}

function describe(task: Task): TemplateValue {
  const [IPv4Address = "", IPv6Address = ""] = task.networks[0]?.addresses ?? [];
  const Name = attachedNames(task)[0] ?? "";
  return { entries: { Name, EndpointID: task.id, MacAddress: "", IPv4Address, IPv6Address } };
}
