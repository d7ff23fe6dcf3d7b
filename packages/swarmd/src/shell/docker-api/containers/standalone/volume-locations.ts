// Finds the nodes that hold the data of local volumes. `docker volume create` creates a volume on every node, so the
// store records on which nodes containers have used it. That record outlives the containers, and the index of copies
// tells where its data is now.

import {
  createRecord,
  findRecord,
  ignoreTaken,
  listRecords,
  removeRecord,
  updateRecord,
} from "@swarmkit/proto/records";
import type { Node } from "@swarmkit/proto/types";
import { currentOf, findCopy, listCopies, meantBy } from "@swarmkit/spec/data-model";
import {
  anonymousVolumeName,
  type CurrentCopy,
  followData,
  withRivals,
} from "@swarmkit/spec/local-data";
import { hasFeature } from "@swarmkit/spec/policies";
import { escapeKey, locationRecords } from "@swarmkit/spec/records";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import type { Located } from "../../../../core/docker-api/choose-node.ts";
import {
  boundPath,
  isNodeLocal,
  type VolumeSource,
} from "../../../../core/docker-api/host-dependencies.ts";
import { hasEngine } from "../../../../core/model/engine-support.ts";
import { ApiProblem } from "../../http/api-problem.ts";
import type { SwarmClient } from "../../swarm/swarm-client.ts";
import type { Engines } from "../engines.ts";
import type { ContainerFacts } from "./container-records.ts";
import { loadIndex } from "./volume-copies.ts";

/** Omits volumes whose data is not on a node. A volume that does not exist yet has no nodes. */
export async function locateVolumes(
  engines: Engines,
  names: readonly string[],
): Promise<readonly Located[]> {
  const found = await Promise.all(names.map((name) => locateVolume(engines, name)));
  return found.filter((volume) => volume !== undefined);
}

async function locateVolume(engines: Engines, name: string): Promise<Located | undefined> {
  const [recorded, index] = await Promise.all([
    findDataNodes(engines, name),
    loadIndex(engines, name),
  ]);
  const recordedIds = recorded.map(({ id }) => id);
  const indexed = locateCopies(index, name, recordedIds, await engines.nodes());
  if (indexed !== undefined) return indexed;
  if (recorded.length > 0) return { name, nodeIds: recordedIds, isRanked: true };
  const path = `/volumes/${encodeURIComponent(name)}`;
  const { answers, problems } = await engines.tryAll<VolumeSource>(path);
  // The node that did not answer may be the one with the data.
  const [problem] = problems;
  if (problem !== undefined) {
    throw new ApiProblem(503, `cannot locate volume ${name}: ${problem.message}`);
  }
  if (answers.some(({ value }) => !isNodeLocal(value))) return undefined;
  const users = answers.length > 1 ? await findVolumeUsers(engines, name) : [];
  if (users.length > 0) return { name, nodeIds: users.map(({ node }) => node.id) };
  const paths = answers.length > 1 ? answers.flatMap(({ value }) => boundPath(value) ?? []) : [];
  return { name, nodeIds: answers.map(({ node }) => node.id), path: paths[0] };
}

/** A service's data comes first, then that of containers, wherever it has moved. Undefined if the index cannot tell. */
function locateCopies(
  index: SwarmState,
  name: string,
  recordedIds: readonly string[],
  nodes: readonly Node[],
): Located | undefined {
  const [copies, all] = [listCopies(index, name), currentOf(index, name)];
  const followed = recordedIds.flatMap((nodeId) => {
    const copy = findCopy(index, name, nodeId);
    return (copy && followData(copies, all, copy)) ?? [];
  });
  const ofServices = meantBy(index, name).filter(({ record }) => record.serviceId !== "");
  const first = [ofServices, followed.slice(0, 1), recordedIds.length > 0 ? [] : all].find(
    (candidates) => candidates.length > 0,
  );
  if (first === undefined || copies.some(({ state }) => state === "remote")) return undefined;
  const isGuess = first.every(({ record }) => record.generation === 0);
  if (isGuess && nodes.some((node) => hasEngine(node) && !hasFeature(node, "volume-markers")))
    return undefined;
  const idsOf = ({ onNodes }: CurrentCopy): readonly string[] =>
    onNodes.map(({ nodeId }) => nodeId).filter((id) => nodes.some((node) => node.id === id));
  const versions = first.flatMap(withRivals);
  const nodeIds = versions.flatMap(idsOf);
  if (nodeIds.length === 0) {
    const { hostname = "", successor = "" } = versions[0]?.record ?? {};
    const remedy = `join that host again, or run 'swarmctl volume choose ${name} --node NODE'`;
    throw new ApiProblem(
      503,
      `volume ${name} was on ${successor || hostname}, and no node reports it: ${remedy}`,
    );
  }
  if (versions.length === 1)
    return { name, nodeIds: [...new Set([...nodeIds, ...recordedIds])], isRanked: true };
  return { name, nodeIds, isAmbiguous: !versions.every(({ record }) => record.isPerNode) };
}

/** Returns the nodes on which containers have used the volume, in the order of first use. */
export async function findDataNodes(engines: Engines, name: string): Promise<readonly Node[]> {
  const stored = await findRecord(engines.swarm, locationRecords, escapeKey(name));
  const nodeIds = stored?.record.nodes ?? [];
  const nodes = await Promise.all(nodeIds.map((id) => engines.findNode(id)));
  return nodes.filter((node) => node !== undefined);
}

/** Returns one container, running or not, for each node on which the volume is in use. */
export async function findVolumeUsers(
  engines: Engines,
  name: string,
): Promise<readonly { readonly node: Node; readonly containerId: string }[]> {
  const query = new URLSearchParams({ all: "1", filters: JSON.stringify({ volume: [name] }) });
  const path = `/containers/json?${query}`;
  const { answers } = await engines.askAll<readonly { readonly Id: string }[]>(path);
  return answers.flatMap(({ node, value: [user] }) => (user ? { node, containerId: user.Id } : []));
}

/** Returns the nodes that have the volumes of a Compose project. */
export async function locateProject(swarm: SwarmClient, project: string): Promise<string[]> {
  if (project === "") return [];
  const stored = await listRecords(swarm, locationRecords, { fields: { project } });
  return stored.flatMap(({ record }) => record.nodes);
}

export async function recordVolumes(
  swarm: SwarmClient,
  { nodeId, project, volumes }: ContainerFacts,
): Promise<void> {
  for (const name of volumes.filter((volume) => !anonymousVolumeName.test(volume))) {
    const key = escapeKey(name);
    const first = { nodes: [nodeId], project };
    if (await createRecord(swarm, locationRecords, key, first).catch(ignoreTaken)) continue;
    const stored = await findRecord(swarm, locationRecords, key);
    if (stored === undefined || stored.record.nodes.includes(nodeId)) continue;
    const nodes = [...stored.record.nodes, nodeId];
    await updateRecord(swarm, locationRecords, stored.resource, { nodes });
  }
}

/** Called after the volume was removed from these nodes. */
export async function forgetVolume(
  swarm: SwarmClient,
  name: string,
  nodeIds: readonly string[],
): Promise<void> {
  if (anonymousVolumeName.test(name)) return;
  const stored = await findRecord(swarm, locationRecords, escapeKey(name));
  if (stored === undefined) return;
  const remaining = stored.record.nodes.filter((id) => !nodeIds.includes(id));
  if (remaining.length === 0) await removeRecord(swarm, stored.resource);
  else await updateRecord(swarm, locationRecords, stored.resource, { nodes: remaining });
}
