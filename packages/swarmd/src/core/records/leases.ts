// Finds and removes one-off jobs, each of which has a lease.
import { isOneOff, leaseRecords } from "@swarmkit/spec/records";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { listRecords, removeRecord } from "./records.ts";

export function listOneOffIds(view: ReadView, ownerId: string): readonly string[] {
  return [...listRecords(view, leaseRecords)].flatMap(([id, lease]) =>
    lease.ownerId === ownerId ? [id] : [],
  );
}

/** Either the job or its lease may be gone already. */
export function removeOneOff(tx: WriteTransaction, id: string): void {
  const job = tx.get("service", id);
  if (job !== undefined && isOneOff(job.spec)) tx.remove("service", id);
  removeRecord(tx, leaseRecords, id);
}
