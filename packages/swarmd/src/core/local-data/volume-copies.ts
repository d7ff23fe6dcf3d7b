import { type CopyRecord, copyKey, copyRecords } from "@swarmkit/spec/records";
import { putRecord, removeRecord } from "../records/records.ts";
import type { WriteTransaction } from "../store/types.ts";

export function putCopy(transaction: WriteTransaction, copy: CopyRecord): void {
  putRecord(transaction, copyRecords, copyKey(copy), copy);
}

export function removeCopy(transaction: WriteTransaction, copy: CopyRecord): void {
  removeRecord(transaction, copyRecords, copyKey(copy));
}
