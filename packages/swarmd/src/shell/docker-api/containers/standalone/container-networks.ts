// Connects standalone containers to swarm networks. A container has an attachment for each of its swarm networks from
// the time it is connected, or from its start if it requests an address that another container may still have.
import type { Network, Task } from "@swarmkit/proto/types";
import { attachedNetworkId } from "@swarmkit/spec/container-attachment";
import type { EndpointConfig } from "../../../../core/docker-api/create-body.ts";
import {
  checkEndpoint,
  haveSameAddresses,
  isAllocated,
  isBridge,
  isBuiltInNetwork,
  requestedAddress,
  toSettings,
  withAttachment,
} from "../../../../core/docker-api/endpoint-config.ts";
import { newestVersion } from "../../../../core/docker-api/versions.ts";
import { ApiProblem, take } from "../../http/api-problem.ts";
import type { Engines } from "../engines.ts";
import {
  type ContainerPlace,
  type InspectedContainer,
  inspectContainer,
} from "../inspected-container.ts";
import { findNetworksOf } from "../swarm-networks.ts";
import {
  attach,
  awaitNames,
  type ContainerOnNode,
  detach,
  listAttachments,
  listNetworkAttachments,
} from "./attachments.ts";

/** Inspects with the newest API version, because older ones omit endpoint settings. */
export function inspectFully(engines: Engines, place: ContainerPlace): Promise<InspectedContainer> {
  return inspectContainer(engines.with({ version: newestVersion }), place);
}

/**
 * Creates the missing attachments of a container that is not running, and returns the IDs of all. One is also missing
 * if its address was reclaimed, its network was recreated, or the node was down for a day.
 */
export async function ensureAttachments(
  engines: Engines,
  container: ContainerOnNode,
  info: InspectedContainer,
  moment: "create" | "start",
): Promise<readonly string[]> {
  const all = Object.entries(info.NetworkSettings.Networks ?? {});
  const endpoints = all.filter(([name]) => !isBuiltInNetwork(name));
  if (endpoints.length === 0) return [];
  const networks = await findNetworksOf(engines.swarm, [info]);
  const [removed] = endpoints.find(([name, it]) => isAllocated(it) && !networks.has(name)) ?? [];
  if (removed !== undefined) throw new ApiProblem(404, `network ${removed} not found`);
  const known = await listAttachments(engines.swarm, container);
  if (info.State.Running) return known.map(({ id }) => id);
  const taskIds: string[] = [];
  for (const [name, endpoint] of endpoints) {
    const network = networks.get(name);
    if (network === undefined) continue;
    const address = take(requestedAddress(network, endpoint));
    if (address !== "" && moment === "create") continue;
    const isReady = (task: Task): boolean =>
      attachedNetworkId(task) === network.id && task.status.state === "RUNNING";
    const ready = known.find(isReady);
    const task = ready ?? (await attach(engines, container, network, address));
    const settings = withAttachment(endpoint, task);
    // The engine's network may have been recreated with a new ID while the container had no attachment.
    const mayBeStale = ready === undefined && Boolean(endpoint.NetworkID);
    if (mayBeStale || !haveSameAddresses(endpoint, settings)) {
      await changeEndpoint(engines, container, name, "disconnect");
      await connectOnEngine(engines, container, name, settings);
    }
    taskIds.push(task.id);
  }
  return taskIds;
}

/** Connects a container, running or not, to a network on which it has no endpoint yet. */
export async function connectNetwork(
  engines: Engines,
  container: ContainerOnNode & { readonly isRunning: boolean },
  network: Network,
  config: EndpointConfig,
): Promise<void> {
  const { name } = network.spec.annotations;
  const address = take(checkEndpoint(network, config));
  const members = isBridge(network) ? await listNetworkAttachments(engines.swarm, network) : [];
  if (members.length > 0 && members.every(({ nodeId }) => nodeId !== container.node.id)) {
    const why = "it is a bridge network, and its containers are on another node";
    throw new ApiProblem(409, `cannot connect to network ${name}: ${why}; use an overlay network`);
  }
  if (address !== "" && !container.isRunning) {
    await connectOnEngine(engines, container, name, toSettings(config));
    return;
  }
  const task = await attach(engines, container, network, address);
  try {
    await connectOnEngine(engines, container, name, withAttachment(config, task));
  } catch (error) {
    await detach(engines.detached().swarm, task.id);
    throw error;
  }
  if (container.isRunning) await awaitNames(engines, container, [task.id]);
}

/** Replaces the settings of a stopped container's endpoint. An engine would ignore a second connect request. */
export async function reconnectNetwork(
  engines: Engines,
  container: ContainerOnNode,
  network: Network,
  { config, old }: Readonly<Record<"config" | "old", EndpointConfig>>,
): Promise<void> {
  const { name } = network.spec.annotations;
  const address = take(checkEndpoint(network, config));
  const tasks = await listAttachments(engines.swarm, container);
  const task = tasks.find((it) => attachedNetworkId(it) === network.id);
  const isKept = task !== undefined && (task.spec.networks[0]?.addresses[0] ?? "") === address;
  await changeEndpoint(engines, container, name, "disconnect");
  try {
    const settings = isKept ? withAttachment(config, task) : toSettings(config);
    await connectOnEngine(engines, container, name, settings);
  } catch (error) {
    await connectOnEngine(engines, container, name, toSettings(old));
    throw error;
  }
  // The next start attaches the container with its new address.
  if (task !== undefined && !isKept) await detach(engines.swarm, task.id);
}

export async function connectOnEngine(
  engines: Engines,
  container: ContainerOnNode,
  name: string,
  EndpointConfig: EndpointConfig,
): Promise<void> {
  await changeEndpoint(engines, container, name, "connect", { EndpointConfig });
}

export async function changeEndpoint(
  engines: Engines,
  { containerId, node }: ContainerOnNode,
  name: string,
  action: "connect" | "disconnect",
  options: object = {},
): Promise<void> {
  const body = JSON.stringify({ ...options, Container: containerId });
  const path = `/networks/${encodeURIComponent(name)}/${action}`;
  await engines.detached().with({ version: newestVersion }).command(node, "POST", path, body);
}
