// Reads and writes the index of the copies of local volumes.
import type { Resource } from "@swarmkit/proto/types";
import { type CurrentCopy, findCurrentCopies } from "@swarmkit/spec/local-data";
import type { RecordKind } from "@swarmkit/spec/records";
import { type CopyRecord, copyKey, copyKeyPrefix, copyRecords } from "@swarmkit/spec/records";
import { cacheByIdentity } from "@swarmkit/spec/swarm-state";
import { findResources, putRecord, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** The scheduler reads all records of a name for each task, and a name can have one on every node. */
const decode = cacheByIdentity(copyRecords.read);
const decodeAll = cacheByIdentity((resources: readonly Resource[]) => resources.map(decode));

export function listCopies(view: ReadView, name: string): readonly CopyRecord[] {
  return decodeAll(findResources(view, copyRecords, copyKeyPrefix(name)));
}

/** Returns the records of a kind that has a `nodeId` field. */
export function listRecordsOn<T>(view: ReadView, kind: RecordKind<T>, nodeId: string): T[] {
  const resources = view.find("resource", { by: "node", nodeId });
  return resources.filter((resource) => resource.kind === kind.kind).map(kind.read);
}

/** Only a missing copy makes the answer depend on the services. */
const findUnlessMissing = cacheByIdentity((copies: readonly CopyRecord[]) =>
  copies.some(({ presence }) => presence === "missing")
    ? undefined
    : findCurrentCopies(copies, () => false),
);

export function findCurrent(view: ReadView, copies: readonly CopyRecord[]): readonly CurrentCopy[] {
  return (
    findUnlessMissing(copies) ??
    findCurrentCopies(copies, (id) => view.get("service", id) !== undefined)
  );
}

export function putCopy(transaction: WriteTransaction, copy: CopyRecord): void {
  putRecord(transaction, copyRecords, copyKey(copy), copy);
}

export function removeCopy(transaction: WriteTransaction, copy: CopyRecord): void {
  removeRecord(transaction, copyRecords, copyKey(copy));
}
