// Requests the moves of a drain that takes local volumes along. They run one after the other, because they share the
// node's disk and link. A failed move is not repeated until the user removes its record.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isGlobal, isJob, isWanted } from "@swarmkit/spec";
import { isClusterMember } from "@swarmkit/spec/clusters";
import {
  findDataNode,
  findLeftPath,
  findStackHome,
  keyOfSlot,
  listDataOn,
  locateVolumes,
  sharersOf,
} from "@swarmkit/spec/data-model";
import { findVersionFor } from "@swarmkit/spec/in-force";
import {
  isHeld,
  isMoveOver,
  isOnNode,
  localVolumesOf,
  moveRecords,
  newMove,
  slotOfService,
} from "@swarmkit/spec/local-data";
import {
  findMoveGroup,
  findMoveHolder,
  type MoveGroup,
} from "@swarmkit/spec/local-data-operations";
import { isCronJob } from "@swarmkit/spec/releases";
import { listRecords, putRecord, removeRecord } from "../../records/records.ts";
import type { Batch, ReadView } from "../../store/types.ts";
import { awaitsUpdate } from "../held-versions.ts";

/** Slot 0 stands for a job, whose volumes move without a task. */
export interface DataSlot {
  readonly service: Service;
  readonly slot: number;
}

export interface DrainedData {
  /** The slots that still have data on the node. */
  readonly slots: readonly DataSlot[];
  /** The keys of those that have, or will get, a move record. The others share the volumes of a failed move. */
  readonly keys: readonly string[];
}

/** `stranded` has the keys of the cluster members that no host can take. Their volumes stay, with all their users. */
export function moveNextVolumes(
  store: Batch,
  node: Node,
  stranded: readonly string[],
): DrainedData {
  const slots = findSlotsWithData(store, node).filter((it) => !stays(store, it, node, stranded));
  withdrawMoves(store, stranded);
  const moves = listRecords(store, moveRecords);
  const own = [...moves.values()].filter(({ sourceId }) => sourceId === node.id);
  const failed = own.filter(({ isDrain, phase }) => isDrain && phase === "failed");
  const failedVolumes = failed.flatMap(({ volumes }) => volumes);
  const keyOf = ({ service, slot }: DataSlot): string => keyOfSlot(service, slot);
  const hasFailed = (it: DataSlot): boolean => {
    const move = moves.get(keyOf(it));
    if (!move?.isDrain || move.phase !== "failed") return false;
    if (move.sourceId === node.id) return true;
    // A slot has one move record, so its failure counts for every drained node that has some of the slot's data.
    const source = store.get("node", move.sourceId);
    if (source?.spec.availability !== "DRAIN") return false;
    return findSlotsWithData(store, source).map(keyOf).includes(keyOf(it));
  };
  const groupOf = ({ service, slot }: DataSlot): MoveGroup =>
    findMoveGroup(store, slotOfService(service, slot), node.id);
  const awaited = slots.filter(
    (it) =>
      failed.length === 0 ||
      hasFailed(it) ||
      !groupOf(it).volumes.some((name) => failedVolumes.includes(name)),
  );
  const isReady = (it: DataSlot): boolean => {
    const earlier = moves.get(keyOf(it));
    if (hasFailed(it) || (earlier !== undefined && !isMoveOver(earlier))) return false;
    const group = groupOf(it);
    if (findMoveHolder(store, slotOfService(it.service, it.slot), { sourceId: node.id }, group))
      return false;
    const { companions } = group;
    return [it, ...slots.filter((other) => companions.includes(keyOf(other)))].every((member) =>
      isSteady(store, member),
    );
  };
  const next = own.every(isMoveOver) ? awaited.find(isReady) : undefined;
  if (next !== undefined) {
    const { service, slot } = next;
    const move = { ...newMove, serviceId: service.id, slot, sourceId: node.id, isDrain: true };
    store.update((transaction) => putRecord(transaction, moveRecords, keyOf(next), move));
  }
  return { slots, keys: awaited.map(keyOf) };
}

export function stays(
  view: ReadView,
  { service, slot }: DataSlot,
  node: Node,
  stranded: readonly string[],
): boolean {
  if (stranded.length === 0) return false;
  const { companions } = findMoveGroup(view, slotOfService(service, slot), node.id);
  return [keyOfSlot(service, slot), ...companions].some((key) => stranded.includes(key));
}

/** Another member may have taken the last free host since a move was requested. */
function withdrawMoves(store: Batch, stranded: readonly string[]): void {
  for (const [key, { isDrain, phase }] of stranded.length > 0
    ? listRecords(store, moveRecords)
    : [])
    if (isDrain && phase === "placing" && stranded.includes(key))
      store.update((transaction) => removeRecord(transaction, moveRecords, key));
}

/** Includes the tasks that wait for the node. Jobs come last, because their volumes may move with a replica's. */
function findSlotsWithData(view: ReadView, { id: nodeId }: Node): readonly DataSlot[] {
  const { slots, volumes } = listDataOn(view, nodeId);
  const sharers = volumes.flatMap(({ name }) => sharersOf(view, name)).map((it) => it.service);
  // A replica that only reads a path has no slot record.
  const readers = view
    .find("task", { by: "node", nodeId })
    .filter(
      (it) =>
        isWanted(it) && it.slot > 0 && it.spec.container?.mounts.some(({ readonly }) => readonly),
    )
    .filter(
      (it) => !findStackHome(view, it) && findLeftPath(view, it, { isDrain: true }) !== undefined,
    );
  const recorded = [...slots, ...volumes, ...readers].map((it) => it.serviceId);
  const services = [...new Set([...recorded, ...sharers.map(({ id }) => id)])]
    .flatMap((id) => view.get("service", id) ?? [])
    .filter(({ spec }) => !isGlobal(spec));
  const isJobOwner = ({ spec }: Service): boolean => isCronJob(spec) || isJob(spec);
  const countWritten = ({ spec }: Service): number => localVolumesOf(spec.task).length;
  const rankMember = (service: Service): number => Number(!isClusterMember(service));
  const hasDataHere = (task: Task): boolean =>
    isWanted(task) &&
    !isHeld(task) &&
    [nodeId, ""].includes(task.nodeId) &&
    (findDataNode(view, task)?.nodeId === nodeId ||
      locateVolumes(view, task).some(({ node }) => node?.id === nodeId));
  const replicas = services
    .filter((service) => !isJobOwner(service))
    // A move is named after its first slot, and users know a shared volume by its writer. That slot also
    // decides the target, which must suit a cluster member.
    .sort(
      (left, right) =>
        rankMember(left) - rankMember(right) || countWritten(right) - countWritten(left),
    )
    .flatMap((service) =>
      view
        .find("task", { by: "service", serviceId: service.id })
        .filter(hasDataHere)
        .map((task) => ({ service: findVersionFor(view, service, task), slot: task.slot })),
    );
  const jobs = sharers.filter(
    (service) =>
      isJobOwner(service) &&
      !isGlobal(service.spec) &&
      locateVolumes(view, slotOfService(service, 0)).some(
        ({ current, alternatives }) =>
          alternatives.length === 0 && !current.record.isPerNode && isOnNode(current, nodeId),
      ),
  );
  return [...replicas, ...[...new Set(jobs)].map((service) => ({ service, slot: 0 }))];
}

/** A move would fail while the slot's task is being replaced. */
function isSteady(view: ReadView, { service, slot }: DataSlot): boolean {
  const wanted = view.find("task", { by: "slot", serviceId: service.id, slot }).filter(isWanted);
  return wanted.length < 2 && !wanted.some((task) => awaitsUpdate(view, service, task));
}
