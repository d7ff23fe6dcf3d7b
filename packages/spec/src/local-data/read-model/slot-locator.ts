// Reads the node on which a replicated service's slot has last run with local data.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isWanted } from "../../liveness.ts";
import { findVersionFor, listVersions } from "../../releases/in-force.ts";
import { findCluster, findRecord, listRecords, type SwarmState } from "../../swarm-state.ts";
import { isKeptMount, takenOverBy } from "../kept-mounts.ts";
import {
  hasStickyVolumes,
  isStateful,
  isTemplated,
  listDataMounts,
  localVolumesOf,
} from "../local-volumes.ts";
import { isStickyByProtection, roleOf } from "../protection.ts";
import { type SlotRecord, slotKey, slotRecords } from "../records.ts";
import { slotOfService, type VolumeUser } from "../volume-mounts.ts";

export function keyOfSlot({ spec }: Service, slot: number): string {
  return slotKey(spec.annotations.name, slot);
}

/** Includes the slots of a removed service of this name. */
export function listSlotRecords(state: SwarmState, serviceName: string): readonly SlotRecord[] {
  return [...listRecords(state, slotRecords, `${serviceName}.`).values()];
}

export function findSlotRecord(
  state: SwarmState,
  serviceName: string,
  slot: number,
): SlotRecord | undefined {
  return findRecord(state, slotRecords, slotKey(serviceName, slot));
}

/** Returns the slots that have a task or, if none has, those that have had data. */
export function listSlots(state: SwarmState, service: Service): readonly number[] {
  const tasks = state.find("task", { by: "service", serviceId: service.id }).filter(isWanted);
  const records = listSlotRecords(state, service.spec.annotations.name);
  const known = tasks.length > 0 ? tasks : records.filter((it) => it.serviceId === service.id);
  const slots = new Set(known.length > 0 ? known.map(({ slot }) => slot) : [1]);
  return [...slots].sort((left, right) => left - right);
}

/** Whether the leader records the node of each of the service's slots. */
export function tracksSlots(state: SwarmState, spec: ServiceSpec): boolean {
  return isStateful(spec, findCluster(state)?.spec);
}

/** Returns undefined if the slot has no data yet, or its record concerns volumes that the service no longer uses. */
export function findSlotNodeId(
  state: SwarmState,
  service: Service,
  slot: number,
): string | undefined {
  const { spec } = findVersionFor(state, service, { slot, nodeId: "" });
  if (!tracksSlots(state, spec)) return undefined;
  const record = findRecord(state, slotRecords, keyOfSlot(service, slot));
  if (record === undefined) return undefined;
  if (record.serviceId === service.id && isSticky(state, service)) return record.nodeId;
  return usesVolumesOf(spec, record) ? record.nodeId : undefined;
}

function usesVolumesOf({ task }: ServiceSpec, record: SlotRecord): boolean {
  const inherited = task.container?.mounts.flatMap((it) => takenOverBy(it) ?? []) ?? [];
  return [...localVolumesOf(task), ...inherited].some((name) => record.volumes.includes(name));
}

/**
 * Whether the slot must wait for the node in its record. Protection adds no wait for data that the slot no longer mounts,
 * and its directories have records of their own, unless their path is a template.
 */
export function awaitsSlotNode(state: SwarmState, service: Service, slot: number): boolean {
  const { spec } = findVersionFor(state, service, { slot, nodeId: "" });
  const record = findRecord(state, slotRecords, keyOfSlot(service, slot));
  if (record === undefined || !isStickyByProtection(state, spec)) return isSticky(state, service);
  return (
    usesVolumesOf(spec, record) ||
    listDataMounts(spec, true).some((it) => it.type === "BIND" && isTemplated(it.source))
  );
}

/** Whether a version that may run has sticky volumes, by its own policy or by the swarm's default. */
export function isSticky(state: SwarmState, service: Service): boolean {
  return listVersions(state, service).some(({ spec }) =>
    hasStickyVolumes(spec, findCluster(state)?.spec),
  );
}

/** Returns the slot with the version that it runs. */
export function userOfSlot(state: SwarmState, service: Service, slot: number): VolumeUser {
  return slotOfService(findVersionFor(state, service, { slot, nodeId: "" }), slot);
}

/**
 * Whether a replica's next task must not run beside its last one. Shared data is meant to have several writers, but a kept
 * volume may get its files only when the last task has stopped. The next image may declare one that the spec has dropped.
 */
export function hasSoleWriter(state: SwarmState, service: Service): boolean {
  if (service.previousSpec?.task.container?.mounts.some(isKeptMount)) return true;
  return listVersions(state, service).some(({ spec }) => {
    if (spec.task.container?.mounts.some(isKeptMount)) return true;
    if (!isStickyByProtection(state, spec)) return hasStickyVolumes(spec, findCluster(state)?.spec);
    return listDataMounts(spec, true).some((it) => roleOf(spec, it) !== "shared");
  });
}
