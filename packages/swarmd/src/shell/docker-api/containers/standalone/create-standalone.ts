// Creates a container on the engine of one node. From then on, that engine manages its whole life cycle.
import type { Node } from "@swarmkit/proto/types";
import type { CreateBody, EndpointConfig } from "../../../../core/docker-api/create-body.ts";
import { imageNames } from "../../../../core/docker-api/host-dependencies.ts";
import { toProblem } from "../../http/api-problem.ts";
import type { Engines } from "../engines.ts";
import { copyOn, type NamedImage, resolveImage } from "../image-names.ts";
import { detach, listAttachments } from "./attachments.ts";
import { connectOnEngine, ensureAttachments, inspectFully } from "./container-networks.ts";
import { confirmRecord, removeRecord, removeStaleRecords } from "./container-records.ts";
import { type NewContainer, type Placement, placeContainer } from "./place-container.ts";
import { checkImage, findReplacement, provideImage, replaceImages } from "./provide-images.ts";
import { provideVolumes } from "./provide-volumes.ts";
import { forgetContainer } from "./standalone-lifecycle.ts";
import { findDataNodes, recordVolumes } from "./volume-locations.ts";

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
  const names = imageNames(container.body);
  const images = await Promise.all(names.map((name) => resolveImage(engines, name)));
  const first = await placeContainer(engines, container, []);
  if (first === undefined) return undefined;
  let provided: readonly NamedImage[];
  let nodeIds: readonly string[];
  try {
    const node = await engines.node(first.record.nodeId);
    if (hasAll(node, images)) return await createOnNode(engines, container, first, images);
    provided = await Promise.all(images.map((image) => provideImage(engines, node, image)));
    const nodes = hasAll(node, provided) ? [node] : await engines.nodes();
    nodeIds = nodes.filter((it) => hasAll(it, provided)).map(({ id }) => id);
  } catch (error) {
    await removeRecord(engines.detached().swarm, first.record).catch(() => undefined);
    throw error;
  }
  // A pull can outlast the reservation of the name, so the container is placed again.
  await removeRecord(engines.detached().swarm, first.record);
  const second = await placeContainer(engines, container, nodeIds);
  return second && (await createOnNode(engines, container, second, provided));
}

function hasAll(node: Node, images: readonly NamedImage[]): boolean {
  return images.every(({ current }) => copyOn(current, node) !== undefined);
}

export function isImageMissing(error: unknown): boolean {
  const { message, status } = toProblem(error);
  return status === 404 && /no such image/i.test(message);
}

/** Either completes or undoes its work, even if the client disconnects. */
async function createOnNode(
  connected: Engines,
  container: NewContainer,
  placement: Placement,
  images: readonly NamedImage[],
): Promise<CreatedContainer> {
  const version = Math.max(connected.call.version, container.newestField?.since ?? 0);
  const engines = connected.detached().with({ version });
  const { swarm } = engines;
  const { others, record } = placement;
  const node = await engines.node(record.nodeId);
  let containerId = "";
  try {
    const warnings = [...placement.warnings, ...images.flatMap((it) => checkImage(node, it))];
    await provideVolumes(engines, node, container.body.HostConfig ?? {});
    const replacements = images.map((image) => findReplacement(node, image));
    if (replacements.some((copy) => copy !== undefined)) {
      // Moving a name cannot be undone while other requests use it, so the request is first tried with the image's ID.
      const Image = replacements[0]?.value.Id ?? container.body.Image ?? "";
      const body = { ...container.body, Image };
      containerId = (await sendCreate(engines, node, { ...container, body })).Id;
      await connectNetworks(engines, node, containerId, container);
      await engines.command(node, "DELETE", `/containers/${containerId}?v=1`);
      for (const { id } of await listAttachments(swarm, { node, containerId }))
        await detach(swarm, id);
      await replaceImages(engines, node, images);
    }
    const created = await sendCreate(engines, node, container);
    containerId = created.Id;
    await confirmRecord(swarm, record, containerId);
    await connectNetworks(engines, node, containerId, container);
    await recordVolumes(swarm, record);
    const neighbors = others.filter(({ nodeId }) => nodeId === node.id);
    await removeStaleRecords(engines, node, neighbors).catch(() => undefined);
    return { Id: containerId, Warnings: [...warnings, ...(created.Warnings ?? [])] };
  } catch (error) {
    await undoCreate(connected.detached(), node, placement, containerId);
    throw error;
  }
}

/** Each step is tried even if an earlier one fails. `containerId` is empty if the engine has created no container. */
async function undoCreate(
  engines: Engines,
  node: Node,
  { newVolumes, record }: Placement,
  containerId: string,
): Promise<void> {
  const remove = (path: string): Promise<unknown> =>
    engines.command(node, "DELETE", path).catch(() => undefined);
  // `v` spares the volumes that the request named, even if they are anonymous volumes of another container.
  if (containerId !== "") await remove(`/containers/${containerId}?v=1`);
  const place = { node, name: containerId, record: { ...record, containerId } };
  await forgetContainer(engines, place).catch(() => undefined);
  for (const name of newVolumes) {
    // Another container may have used the volume in the meantime.
    const nodes = await findDataNodes(engines, name).catch(() => [node]);
    if (nodes.length === 0) await remove(`/volumes/${encodeURIComponent(name)}`);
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
  // Some clients repeat the body in the query, which can exceed what nodes accept.
  const query = new URLSearchParams({ name, platform: engines.call.query.get("platform") ?? "" });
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
