// Gathers what `chooseNode` needs to know, and reserves the container's name on the node that it chooses.

import type { Network, Node } from "@swarmkit/proto/types";
import { isLocal } from "@swarmkit/spec";
import {
  type Constraints,
  chooseNode,
  type Located,
  relaxForFiles,
} from "../../../../core/docker-api/choose-node.ts";
import type { CreateBody } from "../../../../core/docker-api/create-body.ts";
import { isBridge } from "../../../../core/docker-api/endpoint-config.ts";
import {
  expectsClientHost,
  hostPaths,
  hostPorts,
  isTestcontainer,
  linkedContainers,
  sharedContainers,
  volumeNames,
} from "../../../../core/docker-api/host-dependencies.ts";
import type { FieldVersion } from "../../../../core/docker-api/read-fields.ts";
import { measureNodes } from "../../../../core/docker-api/store-usage.ts";
import { diagnoseConfigFrom } from "../../../../core/model/networks/network-plugins.ts";
import { take, toProblem } from "../../http/api-problem.ts";
import { type Engines, NodeProblem } from "../engines.ts";
import { type EngineContainer, findContainer } from "../find-container.ts";
import { inspectContainer, projectLabel } from "../inspected-container.ts";
import { listNetworkAttachments } from "./attachments.ts";
import { type ContainerRecord, createRecord, isRecent, listRecords } from "./container-records.ts";
import { checkSecondWriter } from "./second-writer.ts";
import { checkCopies } from "./volume-copies.ts";
import { locateProject, locateVolumes } from "./volume-locations.ts";

export interface NewContainer extends Constraints {
  readonly name: string;
  readonly body: CreateBody;
  readonly networks: readonly Network[];
  readonly newestField: FieldVersion | undefined;
}

export interface Placement {
  readonly record: ContainerRecord;
  /** The records that existed before. */
  readonly others: readonly ContainerRecord[];
  /** The volumes that creating the container will create. */
  readonly newVolumes: readonly string[];
  readonly warnings: readonly string[];
}

/** Compose creates a container's replacement under the name `OLDID_NAME`. */
const replacementName = /^([0-9a-f]{12})_/;

/** Returns undefined if the container can run only as a service. `preferredIds` outrank all other preferences. */
export async function placeContainer(
  engines: Engines,
  container: NewContainer,
  preferredIds: readonly string[],
): Promise<Placement | undefined> {
  const { body, name, networks, newestField } = container;
  const host = body.HostConfig ?? {};
  const project = body.Labels?.[projectLabel] ?? "";
  const [nodes, volumes, containers, links] = await Promise.all([
    engines.nodes(),
    locateVolumes(engines, volumeNames(host)),
    locateContainers(engines, sharedContainers(host)),
    locateContainers(engines, linkedContainers(body), { isOptional: true }),
  ]);
  await checkInheritedVolumes(engines, host.VolumesFrom ?? []);
  const bridges = networks.filter(isBridge);
  const members = await Promise.all(bridges.map((it) => listNetworkAttachments(engines.swarm, it)));
  const facts = {
    name,
    project,
    hostPorts: hostPorts(host),
    volumes: volumes.map((volume) => volume.name),
    bridgeIds: bridges.map(({ id }) => id),
  };
  const projectIds = isTiedToNode(facts) ? await locateProject(engines.swarm, project) : [];
  const localIds = [engines.localNodeId];
  const [path] = [...hostPaths(host), ...volumes.flatMap((volume) => volume.path ?? [])];
  const relaxed =
    path === undefined
      ? undefined
      : relaxForFiles(container, await engines.node(engines.localNodeId));
  const newVolumes = volumes.filter((it) => it.nodeIds.length === 0).map((it) => it.name);
  // Compose creates containers concurrently, and each must see where the others went.
  return await engines.memory.placements.run(async () => {
    const others = await listRecords(engines.swarm);
    const related = findRelated(others, facts);
    const bridgeNodeIds = [...related.bridge, ...members.flat().map(({ nodeId }) => nodeId)];
    const replaced = others.filter((it) =>
      it.containerId.startsWith(replacementName.exec(name)?.[1] ?? "-"),
    );
    const needs = {
      constraints: relaxed?.constraints ?? container.constraints,
      containers,
      volumes: volumes.map((it) => withUsers(it, others)).filter((it) => it.nodeIds.length > 0),
      files: path === undefined ? undefined : { name: path, nodeIds: localIds },
      needsOverlay: !networks.every(isLocal),
      newestField,
      reservedBytes: Number(host.MemoryReservation) || 0,
      hostPorts: facts.hostPorts,
      preferences: [
        findConfigured(nodes, networks),
        preferredIds,
        replaced.map(({ nodeId }) => nodeId),
        bridgeNodeIds,
        ...links.map(({ nodeIds }) => nodeIds),
        [...projectIds, ...related.project],
      ],
      weakPreferences: prefersServingNode(body, facts) ? [localIds] : [],
    };
    const staying = others.filter((record) => !replaced.includes(record));
    const usage = engines.swarm.measure((view) => measureNodes(view, staying));
    const { node, warnings } = take(chooseNode(nodes, needs, usage));
    // Engines reject a name of one character, which earlier releases accepted.
    if (node === undefined || name.length === 1) return undefined;
    engines.swarm.measure((view) => checkSecondWriter(view, node.id, body));
    const record = await createRecord(engines.detached(), { ...facts, nodeId: node.id });
    const distant = warnOfDistance(node.id, links, bridgeNodeIds);
    const all = [...(relaxed?.warnings ?? []), ...warnings, ...distant];
    return { record, others, newVolumes, warnings: all };
  });
}

/** Only a preference, because a node may not have reported a new plugin yet. Its engine has the last word. */
function findConfigured(nodes: readonly Node[], networks: readonly Network[]): readonly string[] {
  return nodes
    .filter((node) => networks.every(({ spec }) => diagnoseConfigFrom(node, spec) === undefined))
    .map(({ id }) => id);
}

/** Later containers follow a bridge network or a project's volumes, and one with a bind mount can follow only to this node. */
function prefersServingNode(
  body: CreateBody,
  facts: Pick<ContainerRecord, "bridgeIds" | "project" | "volumes">,
): boolean {
  const isFollowed = facts.bridgeIds.length > 0 || (facts.project !== "" && isTiedToNode(facts));
  return isFollowed || expectsClientHost(body.HostConfig ?? {}) || isTestcontainer(body);
}

function isTiedToNode({
  bridgeIds,
  volumes,
}: Pick<ContainerRecord, "bridgeIds" | "volumes">): boolean {
  return bridgeIds.length + volumes.length > 0;
}

/** A project's volumes and bridge networks stay together, so that a later container can use several of them. */
function findRelated(
  others: readonly ContainerRecord[],
  { bridgeIds, project, volumes }: Pick<ContainerRecord, "bridgeIds" | "project" | "volumes">,
): Readonly<Record<"bridge" | "project", readonly string[]>> {
  const nodesOf = (isRelated: (other: ContainerRecord) => boolean): readonly string[] =>
    others.filter(isRelated).map(({ nodeId }) => nodeId);
  const isTied = project !== "" && isTiedToNode({ bridgeIds, volumes });
  return {
    bridge: nodesOf(
      (other) => isRecent(other) && other.bridgeIds.some((id) => bridgeIds.includes(id)),
    ),
    project: nodesOf((other) => isTied && other.project === project && isTiedToNode(other)),
  };
}

/** A container that was placed a moment ago determines where a new volume's data will be. */
function withUsers(volume: Located, others: readonly ContainerRecord[]): Located {
  if (volume.isRanked || volume.isAmbiguous) return volume;
  const users = others.filter((it) => isRecent(it) && it.volumes.includes(volume.name));
  const nodeIds = users.map(({ nodeId }) => nodeId);
  const isConsistent =
    volume.nodeIds.length === 0 || nodeIds.some((id) => volume.nodeIds.includes(id));
  return nodeIds.length > 0 && isConsistent ? { ...volume, nodeIds } : volume;
}

function warnOfDistance(
  nodeId: string,
  links: readonly Located[],
  bridgeNodeIds: readonly string[],
): readonly string[] {
  const distant = links.filter(({ nodeIds }) => !nodeIds.includes(nodeId));
  const isSplit = bridgeNodeIds.some((id) => id !== nodeId);
  return [
    ...distant.map(
      ({ name }) =>
        `container ${name} is on another node, so the link's alias does not resolve; use a network alias`,
    ),
    ...(isSplit
      ? [
          "some containers of its bridge networks are on another node, and unreachable; use an overlay network",
        ]
      : []),
  ];
}

/** The new container must run beside the one whose volumes it takes, even if their data has moved away. */
async function checkInheritedVolumes(engines: Engines, sources: readonly string[]): Promise<void> {
  for (const source of sources) {
    const place = await findContainer(engines, source.split(":")[0] ?? "");
    await checkCopies(engines, place.node, await inspectContainer(engines, place));
  }
}

/** A link on a user-defined network may name a container that does not exist yet. */
async function locateContainers(
  engines: Engines,
  names: readonly string[],
  { isOptional = false } = {},
): Promise<readonly Located[]> {
  const found: Located[] = [];
  for (const name of names) {
    try {
      const { node, record }: EngineContainer = await findContainer(engines, name);
      found.push({ name: record?.name ?? name, nodeIds: [node.id] });
    } catch (error) {
      const isUnknown = error instanceof NodeProblem || toProblem(error).status === 404;
      if (!isOptional || !isUnknown) throw error;
    }
  }
  return found;
}
