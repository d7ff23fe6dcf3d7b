// Records in the index what a move has done to the volumes, without waiting for the nodes to report it.

import {
  bindingsOf,
  currentOn,
  findCopy,
  listCopies,
  listGlobalWriters,
  locateVolume,
  locateVolumes,
  sharersOf,
  usersOf,
  volumeOn,
} from "@swarmkit/spec/data-model";
import {
  chooseCopy,
  isOnNode,
  isTemplated,
  listVolumeMounts,
  type MoveRecord,
  planCopyRecord,
  slotOfService,
  slotRecords,
  withRivals,
} from "@swarmkit/spec/local-data";
import { placeOn } from "@swarmkit/spec/local-data-operations";
import { type CopyRecord, toMarker } from "@swarmkit/spec/records";
import { toIncoming } from "../../local-data/markers.ts";
import { putCopy } from "../../local-data/volume-copies.ts";
import { hostOf } from "../../model/engine-support.ts";
import { listRecords, putRecord } from "../../records/records.ts";
import { isNodeLost } from "../task-health.ts";
import type { MoveWorld } from "./move-members.ts";

export function recordMovedCopies({ transaction }: MoveWorld, move: MoveRecord): void {
  const { sourceId, targetId, taskId: moveId } = move;
  const [source, target] = [sourceId, targetId].map((id) => transaction.get("node", id));
  const names = move.volumes.filter((name) => !isTemplated(name));
  for (const name of names) {
    const copies = listCopies(transaction, name);
    const [original, copy] = [sourceId, targetId].map((id) => findCopy(transaction, name, id));
    if (original === undefined || source === undefined || target === undefined) continue;
    const moved = { ...toMarker(original), moveId, generation: Math.max(1, original.generation) };
    if (copy?.moveId !== moveId) {
      const arrived = { ...toIncoming(original, moveId), state: "current" } as const;
      putCopy(transaction, planCopyRecord(copies, placeOn(target, name), "assumed", arrived));
    }
    if (original.moveId !== moveId) {
      const left = { ...moved, state: "outdated", successor: hostOf(target) } as const;
      putCopy(transaction, planCopyRecord(copies, placeOn(source, name), "assumed", left));
    }
  }
  // Slots that have no task now must not return to the originals, even under a leader that keeps no index.
  for (const [key, slot] of listRecords(transaction, slotRecords)) {
    const volumes = slot.nodeId === sourceId ? slot.volumes : [];
    if (volumes.length === 0 || !volumes.every((name) => names.includes(name))) continue;
    putRecord(transaction, slotRecords, key, { ...slot, nodeId: targetId });
  }
}

/** A move without a copy is the user's choice of the data that the target has, even if it has none. */
export function chooseTargetCopies(world: MoveWorld, move: MoveRecord): void {
  const { transaction, service } = world;
  const target = transaction.get("node", move.targetId);
  const user = slotOfService(service, move.slot);
  for (const mount of listVolumeMounts(user)) {
    const location = mount.isWritable ? locateVolume(transaction, user, mount) : undefined;
    if (location === undefined || target === undefined) continue;
    const copies = listCopies(transaction, mount.name);
    const kept = currentOn(transaction, mount.name, target.id);
    // Other replicas keep the copy that they shared with this one.
    const hasOtherReplica = (nodeId: string): boolean =>
      usersOf(transaction, volumeOn(mount.name, nodeId)).some(
        ({ serviceId, slot }) => serviceId === service.id && slot !== move.slot,
      );
    // So do other services' writers if this one has only scratch space there, for which nobody has been asked.
    const isScratch = bindingsOf(transaction, user).some(
      (it) => it.name === mount.name && it.role === "scratch",
    );
    const hasOtherWriter = sharersOf(transaction, mount.name).some(
      (it) => it.service.id !== service.id && it.mount.isWritable,
    );
    const isUsed = ({ nodeId }: CopyRecord): boolean =>
      (isScratch && hasOtherWriter) ||
      hasOtherReplica(nodeId) ||
      listGlobalWriters(transaction, mount.name, nodeId).length > 0;
    const givenUp = [location.current, ...location.alternatives]
      .flatMap(withRivals)
      .filter(({ record }) => record.dataId !== kept?.record.dataId)
      .filter(({ onNodes }) => !onNodes.some(isUsed));
    if (kept !== undefined && givenUp.length === 0) continue;
    const place = placeOn(target, mount.name);
    putCopy(transaction, chooseCopy(copies, { place, kept, givenUp, freshId: move.taskId }));
  }
}

/** Returns why a move without a copy would take data from a task that the user has not named, or leave its own without. */
export function checkChoice(
  { transaction, service }: MoveWorld,
  move: MoveRecord,
): string | undefined {
  for (const { mount, current, alternatives, node } of locateVolumes(
    transaction,
    slotOfService(service, move.slot),
  )) {
    const versions = [current, ...alternatives].flatMap(withRivals);
    const choose = `run 'swarmctl volume choose ${mount.name} --node NODE'`;
    if (current.record.isPerNode) continue;
    if (!mount.isWritable && (alternatives.length > 0 || !isOnNode(current, move.targetId)))
      return `it only reads volume ${mount.name}, whose current copy is not there; omit --no-copy, or ${choose}`;
    if (isNodeLost(node) || versions.some((version) => isOnNode(version, move.targetId))) continue;
    const other = sharersOf(transaction, mount.name).find(
      (it) => it.service.id !== service.id && it.service.id === current.record.serviceId,
    );
    const [user] = usersOf(transaction, volumeOn(mount.name, node?.id ?? "")).filter(
      ({ serviceId, slot }) => serviceId !== service.id && slot > 0,
    );
    const name = other?.service.spec.annotations.name ?? user?.serviceAnnotations.name;
    if (name !== undefined)
      return `service ${name} would lose its data in volume ${mount.name} too; omit --no-copy, or ${choose}`;
  }
  return undefined;
}
