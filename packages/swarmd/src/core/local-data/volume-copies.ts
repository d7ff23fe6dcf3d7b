import { listCopies, statusOf } from "@swarmkit/spec/data-model";
import { findChooser } from "@swarmkit/spec/local-data";
import { type CopyRecord, copyKey, copyRecords } from "@swarmkit/spec/records";
import { putRecord, removeRecord } from "../records/records.ts";
import type { WriteTransaction } from "../store/types.ts";

export function putCopy(transaction: WriteTransaction, copy: CopyRecord): void {
  putRecord(transaction, copyRecords, copyKey(copy), copy);
}

export function removeCopy(transaction: WriteTransaction, copy: CopyRecord): void {
  removeRecord(transaction, copyRecords, copyKey(copy));
}

/**
 * For a recovery. A host that was down when its copy was given up has no marker that says so, and may be the only one to
 * return. The choice therefore stays, as a copy that nothing waits for.
 */
export function forgetCopies(tx: WriteTransaction): void {
  const all = listCopies(tx);
  const unmarked = all.filter((it) => it.state === "current" && statusOf(tx, it) === "discarded");
  const choices = unmarked.flatMap(({ dataId, name, nodeId }) => {
    const chooser = findChooser(listCopies(tx, name), dataId);
    // The node ID keeps apart the records of one choice that has given up several copies.
    return chooser ? { ...chooser, nodeId: `${nodeId}-choice`, replaces: dataId } : [];
  });
  for (const copy of all) removeCopy(tx, copy);
  for (const copy of choices)
    putCopy(tx, { ...copy, presence: "missing", generation: 0, serviceId: "", writer: "" });
}
