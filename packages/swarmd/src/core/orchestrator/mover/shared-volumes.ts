// Keeps the users of one local volume together when its writer moves.
import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import {
  isTemplated,
  localVolumesOf,
  type MoveRecord,
  readOnlyVolumesOf,
  type SlotRecord,
  slotRecords,
} from "@swarmkit/spec/stateful";
import { listRecords, putRecord } from "../../store/records.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";

/**
 * For a task that only reads local volumes, returns the node of the task that writes them. That is the reader's own
 * node while a writer is there. Undefined if there is no writer, or if writers are on several other nodes.
 */
export function findWriterNode(view: ReadView, reader: Task): string | undefined {
  const names = readOnlyVolumesOf(reader.spec).filter((name) => !isTemplated(name));
  if (names.length === 0 || localVolumesOf(reader.spec).length > 0) return undefined;
  const writers = [...listRecords(view, slotRecords).values()].filter(
    (record) => volumesOf(record).some((name) => names.includes(name)) && hasTask(view, record),
  );
  const nodeIds = new Set(writers.map(({ nodeId }) => nodeId));
  if (nodeIds.has(reader.nodeId)) return reader.nodeId;
  return nodeIds.size === 1 ? writers[0]?.nodeId : undefined;
}

/** Slots without a task that used the moved volumes must not return to the outdated originals. */
export function recordIdleSharers(
  transaction: WriteTransaction,
  service: Service,
  { sourceId, targetId }: MoveRecord,
): void {
  const moved = localVolumesOf(service.spec.task).filter((name) => !isTemplated(name));
  for (const [key, record] of listRecords(transaction, slotRecords)) {
    if (record.nodeId !== sourceId || hasTask(transaction, record)) continue;
    if (!volumesOf(record).every((name) => moved.includes(name))) continue;
    putRecord(transaction, slotRecords, key, { ...record, nodeId: targetId });
  }
}

function volumesOf({ volumes }: SlotRecord): readonly string[] {
  return volumes.split(",");
}

function hasTask(view: ReadView, { serviceId, slot }: SlotRecord): boolean {
  return view.find("task", { by: "slot", serviceId, slot }).some(isWanted);
}
