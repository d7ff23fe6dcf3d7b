// The leader's requests to the ACME server, and their results.
import type { AcmeRecord, CertificateRecord } from "@swarmkit/spec/gateway";
import type { ParsedCertificate } from "./certificate-store.ts";
import type { DnsChallenge, TxtRecord } from "./dns-challenges.ts";
import type { DnsProvider } from "./dns-settings.ts";
import type { OrderFailure } from "./explain-failure.ts";
import type { Attempt } from "./order-steps.ts";
import type { CheckResult } from "./renewal-schedule.ts";

/** Orders that overlap in time share one such object, and with it a session. */
export interface AcmeAccount {
  readonly acme: AcmeRecord;
  readonly keyPem: string;
}

/** Creates an order if `orderUrl` is empty. Otherwise finds its TXT record if it needs one, or else completes it. */
export interface OrderJob extends Attempt {
  readonly kind: "order";
  readonly host: string;
  readonly account: AcmeAccount;
  /** The chain of the certificate that a new order replaces. */
  readonly predecessorPem: string | undefined;
  /** Undefined for HTTP-01. */
  readonly provider: DnsProvider | undefined;
  readonly challenge?: DnsChallenge;
  /** Whether a new order must wait if its TXT record could hide the host. */
  readonly sparesHost: boolean;
}

/** Deletes a TXT record. */
export interface CleanupJob {
  readonly kind: "cleanup";
  readonly challenge: DnsChallenge;
  /** The same provider with newer settings, for the case that the challenge's credentials have been revoked. */
  readonly successor: DnsProvider | undefined;
}

export interface CleanupResult {
  readonly kind: "deleted" | "kept";
}

/** Asks when to renew a certificate. */
export interface CheckJob {
  readonly kind: "check";
  readonly acme: AcmeRecord;
  readonly certificate: CertificateRecord;
  readonly chainPem: string | undefined;
}

export type OrderResult =
  | { readonly kind: "created"; readonly orderUrl: string }
  | { readonly kind: "challenged"; readonly record: TxtRecord }
  /** With `wasHidden`, the host did not resolve while its TXT record existed. */
  | { readonly kind: "issued"; readonly certificate: ParsedCertificate; readonly wasHidden?: true }
  | { readonly kind: "failed"; readonly failure: OrderFailure };

export type CertificateJob = OrderJob | CheckJob | CleanupJob;
export type CertificateResult = OrderResult | CheckResult | CleanupResult;
