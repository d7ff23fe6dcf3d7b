// Records the node on which a replicated service's slot has last run with local data, and says how long it waits for that node.

import type { Service, Task, TaskSpec } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { backupPolicy, type FormerNode } from "@swarmkit/spec/backups";
import { clusterPolicy } from "@swarmkit/spec/clusters";
import {
  keyOfSlot,
  listCopies,
  protectsData,
  tracksSlots,
  userOfSlot,
  waitsForNode,
} from "@swarmkit/spec/data-model";
import { mountRolesPolicy, protectDataPolicy } from "@swarmkit/spec/data-policies";
import { defaultsPolicy } from "@swarmkit/spec/defaults";
import { findVersionFor, inForce } from "@swarmkit/spec/in-force";
import { listKeptPaths } from "@swarmkit/spec/kept-mounts";
import { readLabel } from "@swarmkit/spec/labels";
import {
  listVolumeMounts,
  localVolumesOf,
  readOnlyVolumesOf,
  slotRecords,
} from "@swarmkit/spec/local-data";
import {
  type Labeled,
  type Policy,
  readPolicy,
  replaceAfterPolicy,
  stickyVolumesPolicy,
  stopAfterPolicy,
} from "@swarmkit/spec/policies";
import { isCronJob, ownerIdOf } from "@swarmkit/spec/releases";
import type { Batch, ReadView, StoreEvent, WriteTransaction } from "../store/types.ts";
import { changeRecord, findRecord, listRecords, putRecord, removeRecord } from "./records.ts";

export function findReplaceAfterMs(view: ReadView, service: Service, task: Task): number {
  const owner = view.get("service", ownerIdOf(service.spec) ?? "");
  if (owner !== undefined && isCronJob(owner.spec))
    return readPolicy(replaceAfterPolicy, owner.spec);
  if (waitsForNode(view, task)) return Number.POSITIVE_INFINITY;
  const { spec } = inForce(view, service);
  return spec.replicated === undefined ? 0 : readPolicy(replaceAfterPolicy, spec);
}

/** Whether the event can change the result of `findReplaceAfterMs`, for its service or for all. */
export function changesReplaceAfter(event: StoreEvent): boolean {
  if (event.kind !== "update") return false;
  if (event.table !== "service" && event.table !== "cluster") return false;
  // A hold may have begun or ended.
  if (
    event.table === "service" &&
    event.old.updateStatus?.state !== event.object.updateStatus?.state
  ) {
    const { previousSpec, spec } = event.object;
    if (previousSpec !== undefined && differ(previousSpec, spec)) return true;
  }
  return differ(event.old.spec, event.object.spec);
}

const waitPolicies: readonly Policy[] = [
  backupPolicy,
  clusterPolicy,
  defaultsPolicy,
  mountRolesPolicy,
  protectDataPolicy,
  replaceAfterPolicy,
  stickyVolumesPolicy,
  stopAfterPolicy,
];

function differ({ annotations: before }: Labeled, { annotations: after }: Labeled): boolean {
  return waitPolicies.some(
    ({ label }) => readLabel(before.labels, label) !== readLabel(after.labels, label),
  );
}

export function recordDataNode(
  transaction: WriteTransaction,
  service: Service,
  slot: number,
  nodeId: string,
  ran?: TaskSpec,
): void {
  const { spec } = findVersionFor(transaction, service, { slot, nodeId });
  if (!tracksSlots(transaction, spec)) return;
  const volumes = localVolumesOf(ran ?? spec.task);
  const keptPaths = listKeptPaths(ran ?? spec.task);
  const key = keyOfSlot(service, slot);
  const old = findRecord(transaction, slotRecords, key);
  const readVolumes = ran
    ? readOnlyVolumesOf(ran)
    : (old?.nodeId === nodeId && old.readVolumes) || [];
  const record = { serviceId: service.id, slot, nodeId, volumes, keptPaths, isIndexed: true };
  putRecord(transaction, slotRecords, key, {
    ...record,
    ...(readVolumes.length > 0 && { readVolumes }),
  });
}

/** For a recovery. Only a protected service's replicas keep their records, until `succeedSlots` has seen the new hosts. */
export function forgetSlots(tx: WriteTransaction): void {
  for (const [key, { serviceId }] of listRecords(tx, slotRecords)) {
    const { spec } = tx.get("service", serviceId) ?? {};
    if (!spec?.replicated || !protectsData(tx, spec)) removeRecord(tx, slotRecords, key);
  }
}

/**
 * A host that has returned with a slot's volume keeps the slot, because several replicas' data can have that name. The recovery
 * restores the other replicas that have tasks. Only these records make the idle ones wait for their data.
 */
export function succeedSlots(store: Batch, formers: readonly FormerNode[]): void {
  for (const [key, { nodeId, serviceId, slot }] of listRecords(store, slotRecords)) {
    const service = store.get("service", serviceId);
    const former = formers.find(({ id }) => id === nodeId);
    if (service === undefined || store.get("node", nodeId) !== undefined) continue;
    const survivor = listVolumeMounts(userOfSlot(store, service, slot))
      .flatMap(({ name }) => listCopies(store, name))
      .find((it) => it.hostname === former?.hostname && it.presence === "reported");
    if (survivor !== undefined)
      store.update((tx) => changeRecord(tx, slotRecords, key, { nodeId: survivor.nodeId }));
    else if (store.find("task", { by: "slot", serviceId, slot }).some(isWanted))
      store.update((tx) => removeRecord(tx, slotRecords, key));
  }
}
