// The swarm's index of standalone containers. A record reserves a name in the whole swarm, and says which node has the
// container, even while that node is down. The engine is the source of truth: a record whose name the engine does not
// know is stale, for example after `--rm`, and is deleted when it is noticed.

import * as stored from "@swarmkit/proto/records";
import type { Node, Resource } from "@swarmkit/proto/types";
import { type ContainerFields, containerRecords, escapeKey } from "@swarmkit/spec/records";
import { fromTimestamp, type Millis } from "../../../../core/lib/time.ts";
import { hasEngine, hostOf } from "../../../../core/model/engine-support.ts";
import { shortIdLength } from "../../../../core/model/networks/task-dns-names.ts";
import { ApiProblem } from "../../http/api-problem.ts";
import type { SwarmClient } from "../../swarm/swarm-client.ts";
import type { Engines } from "../engines.ts";
import type { ListedContainer } from "../listed-container.ts";

/** What placement needs to know about a container. */
export interface ContainerFacts {
  readonly name: string;
  readonly nodeId: string;
  readonly hostPorts: readonly string[];
  /** The names of its local volumes. */
  readonly volumes: readonly string[];
  /** The IDs of its networks that do not span nodes. */
  readonly bridgeIds: readonly string[];
  /** Its Compose project, or an empty string. */
  readonly project: string;
}

export interface ContainerRecord extends ContainerFacts {
  /** Empty until the engine has confirmed the container and its name. */
  readonly containerId: string;
  readonly resource: Resource;
}

/** How long a record reserves a name that the engine has not confirmed. Covers a manager that failed in between. */
const reservationMs: Millis = 120_000;

const idPrefix = new RegExp(`^[0-9a-f]{${shortIdLength},64}$`);

export async function listRecords(
  swarm: SwarmClient,
  filter?: stored.RecordFilter<ContainerFields>,
): Promise<readonly ContainerRecord[]> {
  const all = await stored.listRecords(swarm, containerRecords, filter);
  return all.map(({ resource }) => toRecord(resource));
}

async function findByName(swarm: SwarmClient, name: string): Promise<ContainerRecord | undefined> {
  return (await listRecords(swarm, { key: escapeKey(name) }))[0];
}

/** Finds a record by name, ID or short ID. Ignores the records of nodes that have left the swarm. */
export async function findRecord(
  engines: Engines,
  word: string,
): Promise<ContainerRecord | undefined> {
  const { swarm } = engines;
  const isFullId = /^[0-9a-f]{64}$/.test(word);
  const [byId] = isFullId ? await listRecords(swarm, { fields: { container: word } }) : [];
  const exact = byId ?? (await findByName(swarm, word));
  const isSought = exact === undefined && !isFullId && idPrefix.test(word);
  const similar = isSought ? await listRecords(swarm) : [];
  const record = exact ?? similar.find((it) => it.containerId.startsWith(word));
  return record && (await engines.findNode(record.nodeId)) && record;
}

/** Reserves the container's name. Throws Docker's conflict error if another container has it. */
export async function createRecord(
  { swarm }: Engines,
  facts: ContainerFacts,
): Promise<ContainerRecord> {
  const { bridgeIds, hostPorts, name, nodeId, project, volumes } = facts;
  const fields = {
    name,
    node: nodeId,
    ports: hostPorts,
    volumes,
    bridges: bridgeIds,
    project,
  };
  const resource = await stored
    .createRecord(swarm, containerRecords, escapeKey(name), fields)
    .catch(stored.ignoreTaken);
  if (resource !== undefined) return toRecord(resource);
  throw nameConflict(name, (await findByName(swarm, name))?.containerId ?? "");
}

export async function confirmRecord(
  swarm: SwarmClient,
  { resource }: ContainerRecord,
  containerId: string,
): Promise<void> {
  await stored.updateRecord(swarm, containerRecords, resource, { container: containerId });
}

export async function removeRecord(swarm: SwarmClient, record: ContainerRecord): Promise<void> {
  await stored.removeRecord(swarm, record.resource);
}

/** Deletes the record of this name if it is stale, and otherwise throws Docker's conflict error. */
export async function ensureNameIsFree(engines: Engines, name: string): Promise<void> {
  const record = await findByName(engines.swarm, name);
  if (record === undefined) return;
  const node = await engines.findNode(record.nodeId);
  if (node !== undefined && !hasEngine(node)) {
    // A host that has rejoined has two nodes with one name.
    const remedy = `start ${hostOf(node)}, or remove it with 'docker node rm ${node.id}'`;
    throw nameConflict(name, record.containerId, `Its node is unavailable: ${remedy}.`);
  }
  const [kept] = await removeStaleRecords(engines, node, [record]);
  if (kept !== undefined) throw nameConflict(name, kept.containerId);
}

/** Checks records of one node, which is undefined if it has left the swarm. Returns the records that remain. */
export async function removeStaleRecords(
  engines: Engines,
  node: Node | undefined,
  records: readonly ContainerRecord[],
): Promise<readonly ContainerRecord[]> {
  if (records.length === 0) return [];
  const containers =
    node && (await engines.ask<readonly ListedContainer[]>(node, "/containers/json?all=1"));
  const names = new Set(containers?.flatMap(({ Names }) => Names));
  const isLive = (record: ContainerRecord): boolean =>
    names.has(`/${record.name}`) || (node !== undefined && isReserved(record));
  const stale = records.filter((record) => !isLive(record));
  for (const record of stale) await removeRecord(engines.swarm, record);
  return records.filter((record) => !stale.includes(record));
}

/** Clients match on the first sentence. */
export function nameConflict(
  name: string,
  holderId: string,
  remedy = "You have to remove (or rename) that container to be able to reuse that name.",
): ApiProblem {
  const holder = holderId === "" ? "a container that is being created" : `container "${holderId}"`;
  const taken = `The container name "/${name}" is already in use by ${holder}`;
  return new ApiProblem(409, `Conflict. ${taken}. ${remedy}`);
}

function isReserved(record: ContainerRecord): boolean {
  return record.containerId === "" && isRecent(record);
}

/** Whether the container's creation may still be in progress. An older record may be stale. */
export function isRecent({ resource: { meta } }: ContainerRecord): boolean {
  const createdAt = meta.createdAt === undefined ? 0 : fromTimestamp(meta.createdAt);
  return Date.now() < createdAt + reservationMs;
}

function toRecord(resource: Resource): ContainerRecord {
  const {
    bridges,
    container = "",
    name,
    node,
    ports,
    project,
    volumes,
  } = containerRecords.read(resource);
  return {
    name,
    nodeId: node,
    containerId: container,
    hostPorts: ports,
    volumes,
    bridgeIds: bridges,
    project,
    resource,
  };
}
