// What the store records about the gateway's certificates. The keys are in internal secrets. Times are wall-clock
// milliseconds.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";

/** The swarm's ACME account. There is one record, under `acmeKey`. */
export interface AcmeRecord {
  /** Empty if ACME is turned off. */
  readonly directoryUrl: string;
  readonly email: string;
  /** The PEM roots of a private CA's HTTPS endpoint. Empty for the system's roots. */
  readonly rootsPem: string;
  /** The thumbprint of the account key (RFC 7638), which is public. */
  readonly thumbprint: string;
  /** Counts the changes to the settings. */
  readonly revision: number;
  /** No order starts before this time, because the CA was unreachable or busy. */
  readonly pausedUntil: number;
  /** The `ProxySettings` of the last gateway service that was removed, as JSON. */
  readonly lastSettings: string;
  /** This and the next four fields are the `AcmeDnsSettings`, with commas in lists. Empty without DNS-01. */
  readonly dnsProvider: string;
  readonly dnsDomains: string;
  readonly dnsResolvers: string;
  readonly dnsServer: string;
  readonly dnsTimeoutMs: number;
}

export const acmeKey = "account";

export const noAcme: AcmeRecord = {
  directoryUrl: "",
  email: "",
  rootsPem: "",
  thumbprint: "",
  revision: 0,
  pausedUntil: 0,
  lastSettings: "",
  dnsProvider: "",
  dnsDomains: "",
  dnsResolvers: "",
  dnsServer: "",
  dnsTimeoutMs: 0,
};

export const acmeRecords: RecordKind<AcmeRecord> = defineRecordKind(
  resourceKinds.acme,
  "The gateway's ACME account",
  noAcme,
);

export interface CertificateRecord {
  /** For ACME, the host name. Otherwise the name that the user chose. */
  readonly name: string;
  /** Whether a user uploaded the certificate. */
  readonly isUploaded: boolean;
  /** The DNS names that the certificate covers, separated by commas. */
  readonly hosts: string;
  /** SHA-256 in hexadecimal. Empty until there is a certificate. */
  readonly fingerprint: string;
  /** Covers the intermediates too. Empty in older records. */
  readonly chainDigest: string;
  readonly issuer: string;
  readonly notBefore: number;
  readonly notAfter: number;
  /** The ACME directory that issued the certificate. */
  readonly directoryUrl: string;
  /** The DNS provider that the certificate was ordered with. Empty for HTTP-01. */
  readonly dnsProvider: string;
  /** Whether the host did not resolve while the TXT record for this certificate existed. */
  readonly wasHidden: boolean;
  /** Whether a user has asked for a renewal that has not succeeded yet. */
  readonly isRenewalRequested: boolean;
  /** The revision of the ACME settings at the last attempt. New settings end a back-off. */
  readonly acmeRevision: number;
  /** The attempts since the last success, including the one in progress. */
  readonly attempts: number;
  readonly nextAttemptAt: number;
  /** Whether an attempt has started and no result has been recorded. */
  readonly isOrdering: boolean;
  /** The unfinished order, which the next attempt continues. */
  readonly orderUrl: string;
  /** Why the last attempt failed. */
  readonly problem: string;
  /** When to renew, if the CA suggests a window that ends before `renewalTime`. Otherwise 0. */
  readonly renewAt: number;
  /** The CA's page about its suggested window. May be empty. */
  readonly explanationUrl: string;
  /** How many of this certificate's predecessors in a row the CA recalled soon after it issued them. */
  readonly earlyRenewals: number;
}

export const noCertificate: CertificateRecord = {
  name: "",
  isUploaded: false,
  hosts: "",
  fingerprint: "",
  chainDigest: "",
  issuer: "",
  notBefore: 0,
  notAfter: 0,
  directoryUrl: "",
  dnsProvider: "",
  wasHidden: false,
  isRenewalRequested: false,
  acmeRevision: 0,
  attempts: 0,
  nextAttemptAt: 0,
  isOrdering: false,
  orderUrl: "",
  problem: "",
  renewAt: 0,
  explanationUrl: "",
  earlyRenewals: 0,
};

export const certificateRecords: RecordKind<CertificateRecord> = defineRecordKind(
  resourceKinds.certificate,
  "A certificate of the gateway",
  noCertificate,
);

export function certificateKey({
  isUploaded,
  name,
}: Pick<CertificateRecord, "isUploaded" | "name">): string {
  return `${isUploaded ? "uploaded" : "acme"}/${name}`;
}

/** The latest time to renew: two thirds of the lifetime, rather than a number of days, because CAs keep shortening lifetimes. */
export function renewalTime({
  notAfter,
  notBefore,
}: Pick<CertificateRecord, "notAfter" | "notBefore">): number {
  return notBefore + Math.round(((notAfter - notBefore) * 2) / 3);
}
