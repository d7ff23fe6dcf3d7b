// Reads and writes certificates: a record with the public facts, and internal secrets with the keys.
import {
  type AcmeRecord,
  acmeKey,
  acmeRecords,
  type CertificateRecord,
  certificateKey,
  certificateRecords,
  noAcme,
} from "@swarmkit/spec/gateway";
import {
  putInternalSecret,
  readInternalSecret,
  removeInternalSecret,
} from "../records/internal-secrets.ts";
import { changedKey, findRecord, putRecord, removeRecord } from "../records/records.ts";
import type { ReadView, StoreEvent, WriteTransaction } from "../store/types.ts";

export interface KeyPair {
  /** The certificate, then its intermediates. */
  readonly chainPem: string;
  readonly keyPem: string;
}

/** A certificate that the shell has parsed and found to match its key. */
export interface ParsedCertificate
  extends KeyPair,
    Pick<
      CertificateRecord,
      "chainDigest" | "fingerprint" | "hosts" | "issuer" | "notAfter" | "notBefore"
    > {}

export const accountKeySecret: string = `${acmeRecords.namePrefix}${acmeKey}`;

/** The key of an unfinished order is stored, so that the next leader can use the resulting certificate. */
export function orderKeySecret(key: string): string {
  return `${keyPairSecret(key)}/order`;
}

function keyPairSecret(key: string): string {
  return certificateRecords.namePrefix + key;
}

export function findAcme(view: ReadView): AcmeRecord {
  return findRecord(view, acmeRecords, acmeKey) ?? noAcme;
}

export function readKeyPair(view: ReadView, key: string): KeyPair | undefined {
  const text = readInternalSecret(view, keyPairSecret(key));
  return text === undefined ? undefined : (JSON.parse(text) as KeyPair);
}

export function putCertificate(
  tx: WriteTransaction,
  record: CertificateRecord,
  { chainPem, keyPem, ...facts }: ParsedCertificate,
): void {
  const key = certificateKey(record);
  putRecord(tx, certificateRecords, key, { ...record, ...facts });
  putInternalSecret(tx, keyPairSecret(key), JSON.stringify({ chainPem, keyPem }));
  removeInternalSecret(tx, orderKeySecret(key));
}

export function deleteCertificate(tx: WriteTransaction, key: string): void {
  removeRecord(tx, certificateRecords, key);
  removeInternalSecret(tx, keyPairSecret(key));
  removeInternalSecret(tx, orderKeySecret(key));
}

export function isCertificateEvent(event: StoreEvent): boolean {
  return (changedKey(event, certificateRecords) ?? changedKey(event, acmeRecords)) !== undefined;
}
