// Requests the moves of a drain that takes local volumes along. They run one after the other, because they share the
// node's disk and link. A failed move is not repeated until the user removes its record.
import type { Node, Service } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { isMoveOver, moveRecords, newMove, slotRecords } from "@swarmkit/spec/stateful";
import { findRecord, listRecords, putRecord } from "../../store/records.ts";
import { findDataNode, keyOfSlot } from "../../store/slot-data.ts";
import type { Batch } from "../../store/types.ts";
import { awaitsUpdate } from "../held-versions.ts";
import { findWriterNode } from "./shared-volumes.ts";

interface Slot {
  readonly service: Service;
  readonly slot: number;
}

/** Returns the services that still have data on the node. */
export function moveNextVolumes(store: Batch, node: Node): readonly string[] {
  const moves = [...listRecords(store, moveRecords).values()];
  let isBusy = moves.some((move) => move.sourceId === node.id && !isMoveOver(move));
  const slots = [...findSlotsWithData(store, node), ...findReaders(store, node)];
  for (const { service, slot } of slots) {
    const key = keyOfSlot(service, slot);
    const earlier = findRecord(store, moveRecords, key);
    const isFailedDrain = earlier?.isDrain === true && earlier.phase === "failed";
    if (isBusy || isFailedDrain || (earlier !== undefined && !isMoveOver(earlier))) continue;
    const serviceId = service.id;
    const wanted = store.find("task", { by: "slot", serviceId, slot }).filter(isWanted);
    const [task] = wanted;
    if (task === undefined || wanted.length > 1 || awaitsUpdate(store, service, task)) continue;
    // A reader waits for its writer, and then follows it.
    const targetId = findWriterNode(store, { ...task, nodeId: node.id }) ?? "";
    if (targetId === node.id) continue;
    const move = { ...newMove, serviceId, slot, sourceId: node.id, targetId, isDrain: true };
    store.update((transaction) => putRecord(transaction, moveRecords, key, move));
    isBusy = true;
  }
  return slots.map(({ service }) => service.id);
}

/** Follows the slot records rather than the tasks, so that it also finds a task that waits for this node. */
function findSlotsWithData(store: Batch, node: Node): readonly Slot[] {
  return [...listRecords(store, slotRecords).values()].flatMap(({ nodeId, serviceId, slot }) => {
    const service = nodeId === node.id ? store.get("service", serviceId) : undefined;
    return service && findDataNode(store, service, slot) === nodeId ? [{ service, slot }] : [];
  });
}

function findReaders(store: Batch, node: Node): readonly Slot[] {
  return store.find("task", { by: "node", nodeId: node.id }).flatMap((task) => {
    const isReader = isWanted(task) && findWriterNode(store, task) !== undefined;
    const service = isReader ? store.get("service", task.serviceId) : undefined;
    return service?.spec.replicated === undefined ? [] : [{ service, slot: task.slot }];
  });
}
