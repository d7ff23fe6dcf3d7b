// Decides what to do with the renewal window that the CA suggests for a certificate (RFC 9773).
import { type CertificateRecord, certificateKey, renewalTime } from "@swarmkit/spec/gateway";
import type { Millis } from "../lib/time.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { findAcme, readKeyPair } from "./certificate-store.ts";
import type { OrderFailure } from "./explain-failure.ts";
import { changeOrder, findOrder } from "./order-steps.ts";

const urlLengthMax = 2000;

export interface RenewalInfo {
  readonly start: Millis;
  readonly end: Millis;
  /** Empty if the CA gave none. */
  readonly explanationUrl: string;
}

/** Returns undefined if the window is invalid. An explanation that is not a printable web address is ignored. */
export function readRenewalInfo(start: Millis, end: Millis, url: unknown): RenewalInfo | undefined {
  const isUrl =
    typeof url === "string" && url.length <= urlLengthMax && /^https?:\/\/[!-~]+$/.test(url);
  return start < end ? { start, end, explanationUrl: isUrl ? url : "" } : undefined;
}

/** Returns the certificate's new record, or undefined if the information changes nothing. */
export function applyRenewalInfo(
  view: ReadView,
  checked: CertificateRecord,
  info: RenewalInfo,
  now: Millis,
): CertificateRecord | undefined {
  const record = findOrder(view, checked.name);
  // The certificate was replaced or deleted during the request.
  if (record.fingerprint !== checked.fingerprint) return undefined;
  const renewAt = chooseRenewalTime(record, info, now);
  const { explanationUrl } = info;
  const isSame = renewAt === record.renewAt && explanationUrl === record.explanationUrl;
  return isSame ? undefined : { ...record, renewAt, explanationUrl };
}

/** Stores and returns the result of `applyRenewalInfo`. */
export function recordRenewalInfo(
  tx: WriteTransaction,
  checked: CertificateRecord,
  info: RenewalInfo,
  now: Millis,
): CertificateRecord | undefined {
  const record = applyRenewalInfo(tx, checked, info, now);
  if (record !== undefined) changeOrder(tx, record.name, record);
  return record;
}

/** Prefers the time that is already planned, because a change is a Raft write. Returns 0 for the default time. */
function chooseRenewalTime(
  record: CertificateRecord,
  { end, start }: RenewalInfo,
  now: Millis,
): Millis {
  const { fingerprint, notBefore, renewAt } = record;
  if (end > renewalTime(record)) return 0;
  // A fingerprint is uniformly distributed, so certificates spread over the window, and every leader picks the same time.
  const fraction = Number.parseInt(fingerprint.slice(0, 8), 16) / 2 ** 32;
  const chosen = Math.max(notBefore, Math.floor(start + fraction * (end - start)));
  // For a revoked certificate, Let's Encrypt returns a window that trails the current time.
  const isStillRight = (start <= renewAt && renewAt < end) || Math.max(renewAt, chosen) <= now;
  return renewAt !== 0 && isStillRight ? renewAt : chosen;
}

/** Returns the chain of the certificate that an order for the host replaces. Another CA would not know it. */
export function findPredecessor(view: ReadView, host: string): string | undefined {
  const record = findOrder(view, host);
  if (record.directoryUrl !== findAcme(view).directoryUrl) return undefined;
  return readKeyPair(view, certificateKey(record))?.chainPem;
}

/**
 * Whether to repeat a new order without its predecessor. Only `alreadyReplaced` is standardized. CAs report an unknown
 * predecessor as malformed, as unauthorized or as an internal error, so only a request to wait is final.
 */
export function mayRejectReplacement({ retryAfterMs, type }: OrderFailure): boolean {
  return type === "alreadyReplaced" || (type !== "rateLimited" && retryAfterMs === undefined);
}
