import type { RecordKind } from "@swarmkit/spec/records";
import { type CopyRecord, copyKey, copyRecords } from "@swarmkit/spec/records";
import { putRecord, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** Returns the records of a kind that has a `nodeId` field. */
export function listRecordsOn<T>(view: ReadView, kind: RecordKind<T>, nodeId: string): T[] {
  const resources = view.find("resource", { by: "node", nodeId });
  return resources.filter((resource) => resource.kind === kind.kind).map(kind.read);
}

export function putCopy(transaction: WriteTransaction, copy: CopyRecord): void {
  putRecord(transaction, copyRecords, copyKey(copy), copy);
}

export function removeCopy(transaction: WriteTransaction, copy: CopyRecord): void {
  removeRecord(transaction, copyRecords, copyKey(copy));
}
