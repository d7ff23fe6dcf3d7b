// Creates a container on the engine of one node. From then on, that engine manages its whole life cycle.
import type { Node } from "@swarmkit/proto/types";
import type { CreateBody, EndpointConfig } from "../../../../core/docker-api/create-body.ts";
import { toProblem } from "../../http/api-problem.ts";
import type { Engines } from "../engines.ts";
import { findImageHolders, pullImage } from "../images.ts";
import { connectOnEngine, ensureAttachments, inspectFully } from "./container-networks.ts";
import { confirmRecord, removeRecord, removeStaleRecords } from "./container-records.ts";
import { type NewContainer, type Placement, placeContainer } from "./place-container.ts";
import { provideVolumes } from "./provide-volumes.ts";
import { recordVolumes } from "./volume-locations.ts";

export interface CreatedContainer {
  readonly Id: string;
  readonly Warnings: readonly string[];
}

/** Older engines read the MAC address only from the container's configuration. */
const endpointMacSince = 44;

/** Returns undefined if no node supports standalone containers, but one can run a service. */
export async function createStandalone(
  engines: Engines,
  container: NewContainer,
): Promise<CreatedContainer | undefined> {
  const first = await placeContainer(engines, container, []);
  if (first === undefined) return undefined;
  try {
    return await createOnNode(engines, container, first);
  } catch (error) {
    if (!isImageMissing(error)) throw error;
    const node = await engines.node(first.record.nodeId);
    const nodeIds = await provideImage(engines, node, container.body.Image ?? "");
    // The client responds to this error by pulling the image with its credentials.
    if (nodeIds.length === 0) throw error;
    const second = await placeContainer(engines, container, nodeIds);
    return second && (await createOnNode(engines, container, second));
  }
}

export function isImageMissing(error: unknown): boolean {
  const { message, status } = toProblem(error);
  return status === 404 && /no such image/i.test(message);
}

/** Returns the nodes to try next: `node` if it could pull the image, and otherwise those that have it. */
async function provideImage(
  engines: Engines,
  node: Node,
  image: string,
): Promise<readonly string[]> {
  const holders = await findImageHolders(engines, image);
  // A registry may have an unrelated image under the name of one that was built locally.
  const isBuiltLocally = holders.some(({ value }) => (value.RepoDigests ?? []).length === 0);
  if (!isBuiltLocally && (await pullImage(engines, node, image))) return [node.id];
  return holders.map((holder) => holder.node.id);
}

/** Either completes or undoes its work, even if the client disconnects. */
async function createOnNode(
  connected: Engines,
  container: NewContainer,
  { others, record, warnings }: Placement,
): Promise<CreatedContainer> {
  const version = Math.max(connected.call.version, container.newestField?.since ?? 0);
  const engines = connected.detached().with({ version });
  const { swarm } = engines;
  const node = await engines.node(record.nodeId);
  let containerId = "";
  try {
    await provideVolumes(engines, node, container.body.HostConfig ?? {});
    const created = await sendCreate(engines, node, container);
    containerId = created.Id;
    await confirmRecord(swarm, record, containerId);
    await connectNetworks(engines, node, containerId, container);
    await recordVolumes(swarm, record);
    const neighbors = others.filter(({ nodeId }) => nodeId === node.id);
    await removeStaleRecords(engines, node, neighbors).catch(() => undefined);
    return { Id: containerId, Warnings: [...warnings, ...(created.Warnings ?? [])] };
  } catch (error) {
    const cleanup = connected.detached();
    // Volumes that the request named are not removed, even if they are anonymous volumes of another container.
    if (containerId !== "") {
      await cleanup
        .command(node, "DELETE", `/containers/${containerId}?v=1`)
        .catch(() => undefined);
    }
    await removeRecord(cleanup.swarm, record).catch(() => undefined);
    throw error;
  }
}

async function sendCreate(
  engines: Engines,
  node: Node,
  { body, name }: NewContainer,
): Promise<Pick<CreatedContainer, "Id"> & Partial<CreatedContainer>> {
  const [first] = listEndpoints(body);
  const version = Math.min(engines.call.version, await engines.versionOf(node));
  const mac = version < endpointMacSince && first?.[1].MacAddress;
  const sent: CreateBody = {
    ...body,
    ...(mac && { MacAddress: mac }),
    NetworkingConfig: { EndpointsConfig: Object.fromEntries(first ? [first] : []) },
  };
  const query = new URLSearchParams(engines.call.query);
  query.set("name", name);
  return await engines.command(node, "POST", `/containers/create?${query}`, JSON.stringify(sent));
}

/** Engines before Docker 25 accept only one network in a create request. */
async function connectNetworks(
  engines: Engines,
  node: Node,
  containerId: string,
  { body, networks }: NewContainer,
): Promise<void> {
  for (const [name, settings] of listEndpoints(body).slice(1)) {
    await connectOnEngine(engines, { node, containerId }, name, settings);
  }
  if (networks.length === 0) return;
  const info = await inspectFully(engines, { node, name: containerId });
  await ensureAttachments(engines, { node, containerId }, info, "create");
}

/** The network of `NetworkMode` comes first. */
function listEndpoints({ HostConfig, NetworkingConfig }: CreateBody): [string, EndpointConfig][] {
  const rank = ([name]: readonly [string, unknown]): number =>
    Number(name !== HostConfig?.NetworkMode);
  return Object.entries(NetworkingConfig?.EndpointsConfig ?? {}).sort((a, b) => rank(a) - rank(b));
}
