// Finds and records the node that has the local data of a replicated service's slot.

import type { Service } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import {
  hasStickyVolumes,
  isStateful,
  localVolumesOf,
  moveMarkerOf,
  slotKey,
  slotRecords,
} from "@swarmkit/spec/stateful";
import { findRecord, putRecord } from "./records.ts";
import type { ReadView, WriteTransaction } from "./types.ts";

export function keyOfSlot({ spec }: Service, slot: number): string {
  return slotKey(spec.annotations.name, slot);
}

/** Returns undefined if the slot has no data yet, or its record concerns volumes that the service no longer uses. */
export function findDataNode(view: ReadView, service: Service, slot: number): string | undefined {
  if (!isStateful(service.spec)) return undefined;
  const record = findRecord(view, slotRecords, keyOfSlot(service, slot));
  if (record === undefined) return undefined;
  if (record.serviceId === service.id && hasStickyVolumes(service.spec)) return record.nodeId;
  const recorded = record.volumes.split(",");
  const isUsed = localVolumesOf(service.spec.task).some((name) => recorded.includes(name));
  return isUsed ? record.nodeId : undefined;
}

/** Whether a removed service of the same name still has a task that may be writing to the slot's volumes. */
export function hasEarlierWriter(view: ReadView, service: Service, slot: number): boolean {
  const record = findRecord(view, slotRecords, keyOfSlot(service, slot));
  if (record === undefined || record.serviceId === service.id) return false;
  return view
    .find("task", { by: "slot", serviceId: record.serviceId, slot })
    .some(
      (task) =>
        task.nodeId === record.nodeId &&
        !isTerminal(task.status.state) &&
        moveMarkerOf(task) !== "abandoned",
    );
}

export function recordDataNode(
  transaction: WriteTransaction,
  service: Service,
  slot: number,
  nodeId: string,
): void {
  if (!isStateful(service.spec)) return;
  const volumes = localVolumesOf(service.spec.task).join(",");
  const record = { serviceId: service.id, slot, nodeId, volumes };
  putRecord(transaction, slotRecords, keyOfSlot(service, slot), record);
}
