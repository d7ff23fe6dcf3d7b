// Remembers completed root CA rotations. Nodes follow a rotation as it happens, but a CI secret or Docker's ca.pem may
// hold a root for years. The cross-signed certificates link such a root to the current one.
import type { RootCA } from "@swarmkit/proto/types";
import { type RetiredRoot, retiredRootRecords } from "@swarmkit/spec/access";
import { listRecords, putRecord, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** Go's TLS checks at most 100 signatures for a chain, and their number grows with the square of its length. */
export const retiredRootsMax = 8;

/** Newest first. */
export function listRetiredRoots(view: ReadView): readonly RetiredRoot[] {
  return [...listRecords(view, retiredRootRecords).values()].sort((a, b) => b.number - a.number);
}

/** Call in the transaction that completes the rotation of `rootCa`. */
export function retireRoot(transaction: WriteTransaction, { caCert, rootRotation }: RootCA): void {
  const retired = listRetiredRoots(transaction);
  const number = (retired[0]?.number ?? 0) + 1;
  putRecord(transaction, retiredRootRecords, String(number), {
    number,
    certificate: fromAscii(caCert),
    crossSigned: fromAscii(rootRotation?.crossSignedCaCert ?? new Uint8Array()),
  });
  for (const old of retired.slice(retiredRootsMax - 1))
    removeRecord(transaction, retiredRootRecords, String(old.number));
}

function fromAscii(pem: Uint8Array): string {
  return Array.from(pem, (byte) => String.fromCharCode(byte)).join("");
}
