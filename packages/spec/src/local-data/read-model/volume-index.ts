// Reads the index of volume copies, and answers what the removal of a copy would lose.

import type { Resource } from "@swarmkit/proto/types";
import { escapeKey } from "../../records/record-kind.ts";
import {
  type CopyRecord,
  copyKey,
  copyKeyPrefix,
  copyRecords,
  isUnusedCopy,
} from "../../records/volume-copies.ts";
import {
  cacheByIdentity,
  findRecord,
  findResource,
  findResources,
  listRecords,
  type SwarmState,
} from "../../swarm-state.ts";
import { replacedName } from "../activation.ts";
import { type CopyStatus, judgeCopies, type VolumeInspection } from "../copy-status.ts";
import { type SlotRecord, slotRecords } from "../records.ts";
import { stagingName } from "../volume-mounts.ts";
import { type CurrentCopy, findCurrentCopies, isOnNode, withRivals } from "./current-copies.ts";

const onlyCopy = "it holds the only copy of its data";

/** What the nodes have told. A copy has files unless its node has denied it. */
interface Evidence extends Partial<VolumeInspection> {
  readonly isUp: (nodeId: string) => boolean;
  /** A slot that has last run on the copy. */
  readonly owner?: string | undefined;
}

/** The scheduler reads all records of a name for each task, and a name can have one on every node. */
const decode = cacheByIdentity(copyRecords.read);
const decodeAll = cacheByIdentity((resources: readonly Resource[]) => resources.map(decode));

/** Without a name, lists the copies of all volumes. */
export function listCopies(state: SwarmState, name?: string): readonly CopyRecord[] {
  return decodeAll(
    findResources(state, copyRecords, name === undefined ? "" : copyKeyPrefix(name)),
  );
}

/** Lists the copies of the volumes whose names begin with the prefix. */
export function listCopiesLike(state: SwarmState, prefix: string): readonly CopyRecord[] {
  return decodeAll(findResources(state, copyRecords, escapeKey(prefix)));
}

export function findCopy(state: SwarmState, name: string, nodeId: string): CopyRecord | undefined {
  const resource = findCopyResource(state, { name, nodeId });
  return resource && decode(resource);
}

export function findCopyResource(
  state: SwarmState,
  copy: Pick<CopyRecord, "name" | "nodeId">,
): Resource | undefined {
  return findResource(state, copyRecords, copyKey(copy));
}

/** The current copies depend only on the records, and on which of the missing copies' services exist. */
const cacheOf = cacheByIdentity((copies: readonly CopyRecord[]) => ({
  serviceIds: [...new Set(copies.flatMap((it) => (it.presence === "missing" ? it.serviceId : [])))],
  byExisting: new Map<string, readonly CurrentCopy[]>(),
}));

export function findCurrent(
  state: SwarmState,
  copies: readonly CopyRecord[],
): readonly CurrentCopy[] {
  const { byExisting, serviceIds } = cacheOf(copies);
  const existing = serviceIds.filter((id) => state.get("service", id));
  const current =
    byExisting.get(existing.join()) ?? findCurrentCopies(copies, (id) => existing.includes(id));
  byExisting.set(existing.join(), current);
  return current;
}

export function currentOf(state: SwarmState, name: string): readonly CurrentCopy[] {
  return findCurrent(state, listCopies(state, name));
}

/** Returns the current or diverged data that the node has under the name. */
export function currentOn(
  state: SwarmState,
  name: string,
  nodeId: string,
): CurrentCopy | undefined {
  return currentOf(state, name)
    .flatMap(withRivals)
    .find((it) => isOnNode(it, nodeId));
}

/** A choice leaves the copies of an existing service's other replicas alone. */
export function divideCopies(
  state: SwarmState,
  volume: string,
  nodeId: string,
): { readonly kept: CurrentCopy | undefined; readonly givenUp: readonly CurrentCopy[] } {
  const current = currentOf(state, volume);
  const isHere = (one: CurrentCopy): boolean =>
    isOnNode(one, nodeId) || one.record.nodeId === nodeId;
  const hasReplicas =
    current.length > 1 &&
    current.some(({ record }) => record.isPerNode && state.get("service", record.serviceId));
  const concerned = current.filter((one) => !hasReplicas || withRivals(one).some(isHere));
  const all = concerned.flatMap(withRivals);
  const kept = all.find((one) => isOnNode(one, nodeId));
  return { kept, givenUp: all.filter((one) => one !== kept) };
}

/** Returns the data that the name most plainly means: that of an existing service, if any has some. */
export function meantBy(state: SwarmState, name: string): readonly CurrentCopy[] {
  const all = currentOf(state, name);
  const used = all.filter(({ record }) => state.get("service", record.serviceId));
  return used.length > 0 ? used : all;
}

const judge = cacheByIdentity((copies: readonly CopyRecord[]) =>
  cacheByIdentity((current: readonly CurrentCopy[]) => judgeCopies(copies, current)),
);

export function statusOf(state: SwarmState, copy: CopyRecord): CopyStatus {
  const copies = listCopies(state, copy.name);
  return judge(copies)(findCurrent(state, copies))(copy);
}

/** Returns the other copies that have all of this one's data. Only a move proves that. */
export function successorsOf(state: SwarmState, copy: CopyRecord): readonly CopyRecord[] {
  if (!isLeftByMove(copy.state) || statusOf(state, copy) !== copy.state) return [];
  return currentOf(state, copy.name.replace(replacedName, ""))
    .flatMap(withRivals)
    .flatMap(({ onNodes }) => onNodes)
    .filter(({ dataId }) => dataId === copy.dataId);
}

/** Returns why removing the copy would lose data. A discarded copy counts, as the only way back from a wrong choice. */
export function findLoss(
  state: SwarmState,
  copy: CopyRecord,
  { isUp, hasFiles = true, isModified, owner }: Evidence,
): string | undefined {
  const status = statusOf(state, copy);
  if (status === "missing" || status === "remote") return undefined;
  if (isLeftByMove(status)) {
    if (status === "outdated" && copy.state === "current" && isUnusedCopy(copy)) return undefined;
    // No move has ended its use, so nothing proves that the current copy has all of its writes.
    if (copy.state === "current") return "it may have writes that the current copy lacks";
    if (isModified) return "it has been written to since its data was moved";
    if (successorsOf(state, copy).some(({ nodeId }) => isUp(nodeId))) return undefined;
    return "no node that is up has the current copy of its data";
  }
  const writer = findWriter(state, copy) || owner;
  if (writer && status !== "discarded") return `it holds the current data of ${writer}`;
  return hasFiles ? onlyCopy : undefined;
}

/** Returns the replica that has last written to the copy, unless it has continued on separate data of the same name. */
function findWriter(state: SwarmState, copy: CopyRecord): string | undefined {
  const { name, nodeId, serviceId, writer } = copy;
  if (state.get("service", serviceId) === undefined) return undefined;
  const lastId = findRecord(state, slotRecords, writer)?.nodeId ?? nodeId;
  const other = lastId === nodeId ? undefined : currentOn(state, name, lastId)?.record;
  return other?.writer === writer && other.dataId !== copy.dataId ? undefined : writer;
}

/** Whether the copy has no files, and no replica would return to it. */
export function isVacant(state: SwarmState, copy: CopyRecord): boolean {
  if (copy.presence !== "reported" || !(copy.isEmptied || copy.isUnused)) return false;
  return (
    findWriter(state, copy) === undefined &&
    !listVolumeOwners(state, copy.name).some(
      ([, it]) => it.nodeId === copy.nodeId && state.get("service", it.serviceId),
    )
  );
}

function isLeftByMove(status: string): boolean {
  return status === "outdated" || status === "incoming";
}

/** Extends `findLoss` to the volumes that the index lacks. */
export function findVolumeLoss(
  state: SwarmState,
  { name, nodeId }: Pick<CopyRecord, "name" | "nodeId">,
  evidence: Evidence,
): string | undefined {
  if (stagingName.test(name)) return undefined;
  const copy = findCopy(state, name, nodeId);
  const [owner] =
    listVolumeOwners(state, name).find(
      ([, it]) => it.nodeId === nodeId && state.get("service", it.serviceId),
    ) ?? [];
  if (copy !== undefined) return findLoss(state, copy, { ...evidence, owner });
  if (owner !== undefined) return `it holds the current data of ${owner}`;
  return evidence.hasFiles ? onlyCopy : undefined;
}

/** Returns the slots whose current data is in the volume, with their keys. */
export function listVolumeOwners(
  state: SwarmState,
  volume: string,
): readonly (readonly [string, SlotRecord])[] {
  return [...listRecords(state, slotRecords)].filter(([key, slot]) =>
    slot.volumes.some((source) => standsFor(source, key, slot, volume)),
  );
}

/** Whether the slot's node may have another of its volumes. The index lacks those that are named after their node. */
export function hasOtherVolume(
  state: SwarmState,
  key: string,
  slot: SlotRecord,
  volume: string,
): boolean {
  const others = slot.volumes.filter(
    (it) => it.includes(".Node") || !standsFor(it, key, slot, volume),
  );
  const copies = listCopies(state).filter(
    (it) => it.nodeId === slot.nodeId && it.presence !== "missing",
  );
  return others.some(
    (it) =>
      !slot.isIndexed ||
      it.includes(".Node") ||
      copies.some(({ name }) => standsFor(it, key, slot, name)),
  );
}

function standsFor(source: string, key: string, slot: SlotRecord, volume: string): boolean {
  return source.includes("{{") ? toPattern(source, key, slot).test(volume) : source === volume;
}

/** Templates that the record cannot expand match any text. */
function toPattern(source: string, key: string, record: SlotRecord): RegExp {
  const known: Readonly<Record<string, string>> = {
    "{{.Task.Slot}}": String(record.slot),
    "{{.Service.Name}}": key.slice(0, key.lastIndexOf(".")),
    "{{.Service.ID}}": record.serviceId,
  };
  const parts = source.split(/(\{\{.*?\}\})/).map((part) => {
    const text = part.startsWith("{{") ? known[part.replaceAll(" ", "")] : part;
    return text?.replace(/\W/g, "\\$&") ?? ".*";
  });
  return new RegExp(`^${parts.join("")}$`);
}

/** Whether a service, even a removed one, or an import has put the data there, as opposed to a standalone container. */
export function isSwarmData({ name, serviceId, usedBy }: CopyRecord): boolean {
  return serviceId !== "" || usedBy === "volume import" || replacedName.test(name);
}
