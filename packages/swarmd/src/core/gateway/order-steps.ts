// Records the progress of an order. Each step is committed before the leader contacts the CA again.
import { backOffDelayMs } from "@swarmkit/spec";
import {
  acmeKey,
  acmeRecords,
  type CertificateRecord,
  certificateKey,
  certificateRecords,
  noCertificate,
} from "@swarmkit/spec/gateway";
import type { Millis } from "../lib/time.ts";
import { putInternalSecret, readInternalSecret } from "../records/internal-secrets.ts";
import { findRecord, putRecord } from "../records/records.ts";
import type { Batch, ReadView, WriteTransaction } from "../store/types.ts";
import {
  findAcme,
  orderKeySecret,
  type ParsedCertificate,
  putCertificate,
} from "./certificate-store.ts";
import {
  explainFailure,
  explainHiddenHost,
  explainLeftover,
  type OrderFailure,
} from "./explain-failure.ts";

const minuteMs = 60_000;
/** Doubling from here makes four attempts in the first hour. Let's Encrypt allows five failures per host and hour. */
const attemptDelays = { firstMs: 5 * minuteMs, maxMs: 6 * 60 * minuteMs };
/** Let's Encrypt issues one duplicate certificate every 34 hours. */
const holdDelays = { firstMs: attemptDelays.firstMs, maxMs: 48 * 60 * minuteMs, factor: 4 };
const retryAfterMsMax: Millis = 7 * 24 * 60 * minuteMs;
/** How long all orders wait when the CA is unreachable or limits the rate. */
const pauseMs: Millis = minuteMs;

export interface Attempt {
  /** The order to continue. Empty for a new one. */
  readonly orderUrl: string;
  readonly keyPem: string;
}

/** Counts the attempt as failed in advance, so that leaders that keep crashing still back off. */
export function beginAttempt(
  tx: WriteTransaction,
  host: string,
  { now, newKeyPem }: { readonly now: Millis; readonly newKeyPem: string },
): Attempt {
  const { revision } = findAcme(tx);
  const last = findOrder(tx, host);
  const record = last.acmeRevision === revision ? last : { ...last, attempts: 0, orderUrl: "" };
  const secret = orderKeySecret(certificateKey(record));
  const storedKey = record.orderUrl === "" ? undefined : readInternalSecret(tx, secret);
  const attempt =
    storedKey === undefined
      ? { orderUrl: "", keyPem: newKeyPem }
      : { orderUrl: record.orderUrl, keyPem: storedKey };
  if (storedKey === undefined) putInternalSecret(tx, secret, newKeyPem);
  changeOrder(tx, host, {
    acmeRevision: revision,
    attempts: record.attempts + 1,
    nextAttemptAt: now + backOffDelayMs(attemptDelays, record.attempts),
    isOrdering: true,
    orderUrl: attempt.orderUrl,
  });
  return attempt;
}

export function recordOrder(tx: WriteTransaction, host: string, orderUrl: string): void {
  changeOrder(tx, host, { orderUrl });
}

export function recordSuccess(
  tx: WriteTransaction,
  host: string,
  result: {
    readonly certificate: ParsedCertificate;
    readonly directoryUrl: string;
    readonly dnsProvider?: string;
    readonly wasHidden?: boolean | undefined;
    readonly now: Millis;
  },
): void {
  const { certificate, directoryUrl, dnsProvider = "", now, wasHidden = false } = result;
  const last = findOrder(tx, host);
  const earlyRenewals = isRecalled(last) ? last.earlyRenewals + 1 : 0;
  // A backdated certificate is due at once, and so is one that the CA recalls. Neither must become a loop.
  const holdMs = backOffDelayMs(holdDelays, earlyRenewals);
  const nextAttemptAt = now + Math.min(holdMs, Math.round((certificate.notAfter - now) / 2));
  const { acmeRevision } = last;
  putCertificate(
    tx,
    {
      ...noCertificate,
      name: host,
      directoryUrl,
      dnsProvider,
      acmeRevision,
      nextAttemptAt,
      earlyRenewals,
      wasHidden,
      problem: wasHidden ? explainHiddenHost(host) : "",
    },
    certificate,
  );
}

/** Whether the CA asked for a renewal in the first third of the lifetime, which no regular schedule does. */
function isRecalled({ notAfter, notBefore, renewAt }: CertificateRecord): boolean {
  return renewAt !== 0 && renewAt < notBefore + (notAfter - notBefore) / 3;
}

/** The current certificate, if any, stays in service. */
export function recordFailure(
  tx: WriteTransaction,
  host: string,
  failure: OrderFailure,
  now: Millis,
): void {
  const record = findOrder(tx, host);
  const isUnreachable = failure.type === "unreachable";
  // An outage is not the host's fault, so its back-off stays short enough to notice the recovery.
  const backOffEnd = isUnreachable
    ? Math.min(record.nextAttemptAt, now + record.attempts * pauseMs)
    : record.nextAttemptAt;
  changeOrder(tx, host, {
    isOrdering: false,
    orderUrl: isUnreachable ? record.orderUrl : "",
    nextAttemptAt: Math.max(backOffEnd, now + Math.min(failure.retryAfterMs ?? 0, retryAfterMsMax)),
    problem: explainFailure(host, failure),
  });
  if (isUnreachable || failure.type === "rateLimited") {
    putRecord(tx, acmeRecords, acmeKey, { ...findAcme(tx), pausedUntil: now + pauseMs });
  }
}

/** Reports a TXT record that outlasts a successful order. A failed order already has its problem. */
export function recordLeftover(
  store: Batch,
  { host, name }: { readonly host: string; readonly name: string },
  isDeleted: boolean,
): void {
  const { attempts, fingerprint, problem: old } = findOrder(store, host);
  const leftover = explainLeftover(name);
  const others = old.split("; ").filter((it) => it !== "" && it !== leftover);
  const problem = [...(isDeleted ? [] : [leftover]), ...others].join("; ");
  if (fingerprint !== "" && attempts === 0 && problem !== old)
    store.update((tx) => changeOrder(tx, host, { problem }));
}

export function findOrder(view: ReadView, host: string): CertificateRecord {
  const fresh = { ...noCertificate, name: host, hosts: host };
  return findRecord(view, certificateRecords, certificateKey(fresh)) ?? fresh;
}

export function changeOrder(
  tx: WriteTransaction,
  host: string,
  change: Partial<CertificateRecord>,
): void {
  const record = { ...findOrder(tx, host), ...change };
  putRecord(tx, certificateRecords, certificateKey(record), record);
}
