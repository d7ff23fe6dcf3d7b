// Finds and records the node on which a replicated service's slot has last run with local data.

import type { Service, TaskSpec } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { backupPolicy } from "@swarmkit/spec/backups";
import { findVersionFor, inForce, listVersions } from "@swarmkit/spec/in-force";
import { readLabel } from "@swarmkit/spec/labels";
import {
  hasStickyVolumes,
  isStateful,
  localVolumesOf,
  replaceAfterMs,
  slotKey,
  slotRecords,
} from "@swarmkit/spec/local-data";
import {
  type Labeled,
  readPolicy,
  replaceAfterPolicy,
  stickyVolumesPolicy,
} from "@swarmkit/spec/policies";
import { isCronJob, ownerIdOf } from "@swarmkit/spec/releases";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { ReadView, StoreEvent, WriteTransaction } from "../store/types.ts";
import { findRecord, listRecords, putRecord } from "./records.ts";

export function keyOfSlot({ spec }: Service, slot: number): string {
  return slotKey(spec.annotations.name, slot);
}

/** Returns the slots that have a task or, if none has, those that have had data. */
export function listSlots(view: ReadView, service: Service): readonly number[] {
  const tasks = view.find("task", { by: "service", serviceId: service.id }).filter(isWanted);
  const prefix = `${service.spec.annotations.name}.`;
  const records = [...listRecords(view, slotRecords, prefix).values()];
  const known = tasks.length > 0 ? tasks : records.filter((it) => it.serviceId === service.id);
  const slots = new Set(known.length > 0 ? known.map(({ slot }) => slot) : [1]);
  return [...slots].sort((left, right) => left - right);
}

/** Returns undefined if the slot has no data yet, or its record concerns volumes that the service no longer uses. */
export function findDataNode(view: ReadView, service: Service, slot: number): string | undefined {
  const { spec } = findVersionFor(view, service, { slot, nodeId: "" });
  if (!isStateful(spec)) return undefined;
  const record = findRecord(view, slotRecords, keyOfSlot(service, slot));
  if (record === undefined) return undefined;
  if (record.serviceId === service.id && isSticky(view, service)) return record.nodeId;
  const isUsed = localVolumesOf(spec.task).some((name) => record.volumes.includes(name));
  return isUsed ? record.nodeId : undefined;
}

/** Whether a version that may run has sticky volumes, by its own policy or by the swarm's default. */
export function isSticky(view: ReadView, service: Service): boolean {
  return listVersions(view, service).some(
    ({ spec }) => isStateful(spec) && hasStickyVolumes(spec, findCluster(view)?.spec),
  );
}

export function findReplaceAfterMs(view: ReadView, service: Service): number {
  const owner = view.get("service", ownerIdOf(service.spec) ?? "");
  if (owner !== undefined && isCronJob(owner.spec))
    return readPolicy(replaceAfterPolicy, owner.spec);
  return isSticky(view, service)
    ? Number.POSITIVE_INFINITY
    : replaceAfterMs(inForce(view, service).spec);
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

function differ({ annotations: before }: Labeled, { annotations: after }: Labeled): boolean {
  return [stickyVolumesPolicy, backupPolicy, replaceAfterPolicy].some(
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
  if (!isStateful(spec)) return;
  const volumes = localVolumesOf(ran ?? spec.task);
  const record = { serviceId: service.id, slot, nodeId, volumes, isIndexed: true };
  putRecord(transaction, slotRecords, keyOfSlot(service, slot), record);
}
