// Requests the moves of a drain that takes local volumes along. They run one after the other, because they share the
// node's disk and link. A failed move is not repeated until the user removes its record.
import type { Node } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { isMoveOver, moveRecords, newMove, slotRecords } from "@swarmkit/spec/stateful";
import { findRecord, listRecords, putRecord } from "../../store/records.ts";
import { findDataNode } from "../../store/slot-data.ts";
import type { Batch } from "../../store/types.ts";
import { isSlotDirty } from "../dirty-slots.ts";

/**
 * Follows the slot records rather than the node's tasks, so that it also finds slots whose task has stopped and is
 * waiting for this node. Returns the services that still have data on the node.
 */
export function moveNextVolumes(store: Batch, node: Node): readonly string[] {
  const moves = [...listRecords(store, moveRecords).values()];
  let isBusy = moves.some((move) => move.sourceId === node.id && !isMoveOver(move));
  const serviceIds: string[] = [];
  for (const [key, { nodeId, serviceId, slot }] of listRecords(store, slotRecords)) {
    const service = nodeId === node.id ? store.get("service", serviceId) : undefined;
    if (service === undefined || findDataNode(store, service, slot) !== nodeId) continue;
    serviceIds.push(serviceId);
    const earlier = findRecord(store, moveRecords, key);
    const isFailedDrain = earlier?.isDrain === true && earlier.phase === "failed";
    if (isBusy || isFailedDrain || (earlier !== undefined && !isMoveOver(earlier))) continue;
    const wanted = store.find("task", { by: "slot", serviceId, slot }).filter(isWanted);
    if (wanted.length !== 1 || isSlotDirty(store, service, wanted)) continue;
    const move = { ...newMove, serviceId, slot, sourceId: nodeId, isDrain: true };
    store.update((transaction) => putRecord(transaction, moveRecords, key, move));
    isBusy = true;
  }
  return serviceIds;
}
