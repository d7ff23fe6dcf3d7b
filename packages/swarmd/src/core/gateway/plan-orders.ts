// Decides which certificates the leader orders, and when. Everything that it depends on is in the store, so a new
// leader keeps to the same back-off.
import type { Service, Task } from "@swarmkit/proto/types";
import {
  type AcmeRecord,
  type CertificateRecord,
  isWildcardHost,
  renewalTime,
  wildcardOf,
} from "@swarmkit/spec/gateway";
import { earliest, fromTimestamp, type Millis } from "../lib/time.ts";
import { findGateway, listRoutes } from "../routes/gateway.ts";
import type { ReadView } from "../store/types.ts";
import { findAcme } from "./certificate-store.ts";
import { CertificateChooser, sharingEnd } from "./choose-certificate.ts";
import { findProviderName } from "./dns-settings.ts";

/** How long orders wait for a node whose proxy is starting. The CA may pick that node's address. */
const startWaitMs: Millis = 120_000;

export interface OrderPlan {
  /** The hosts to order now, the longest overdue first. */
  readonly dueHosts: readonly string[];
  /** The keys of the records to delete. */
  readonly obsoleteKeys: readonly string[];
  /** The certificates in service that the current CA issued, whose renewal information the leader checks. */
  readonly renewable: readonly CertificateRecord[];
  /** When to plan again if the store does not change. */
  readonly nextAt: Millis | undefined;
}

export function planOrders(view: ReadView, now: Millis): OrderPlan {
  const chooser = new CertificateChooser(view, now);
  const hosts = new Set(listRoutes(view).map(({ host }) => host));
  // The certificate of a removed route is kept while it is valid, because CAs limit duplicates. So is a back-off.
  const removals = [...chooser.records]
    .filter(
      ([, { isUploaded, name }]) => !isUploaded && (!hosts.has(name) || chooser.findShared(name)),
    )
    .map(([key, record]) => ({ key, at: Math.max(record.notAfter, record.nextAttemptAt) }));
  const acme = findAcme(view);
  const gateway = acme.directoryUrl === "" ? undefined : findGateway(view);
  const readyAt = gateway && findReadyTime(view, gateway);
  const orders = [...hosts]
    .filter((host) => canOrder(acme, host))
    .map((host) => ({ host, at: findOrderTime(chooser, acme, host) }));
  const possible =
    readyAt === undefined
      ? []
      : orders
          .sort((left, right) => left.at - right.at)
          .map(({ host, at }) => ({ host, at: Math.max(at, readyAt) }));
  const renewable = (gateway === undefined ? [] : [...hosts])
    .flatMap((host) => chooser.choose(host) ?? [])
    .filter(({ directoryUrl, notAfter }) => directoryUrl === acme.directoryUrl && now < notAfter);
  const times = [...possible, ...removals].map(({ at }) => at);
  const due = new Set(possible.filter(({ at }) => at <= now).map(({ host }) => host));
  return {
    // A host waits for its wildcard's order, which may spare it one.
    dueHosts: [...due].filter((host) => isWildcardHost(host) || !due.has(wildcardOf(host))),
    obsoleteKeys: removals.filter(({ at }) => at <= now).map(({ key }) => key),
    renewable,
    nextAt: earliest(
      [...times, ...renewable.map(({ notAfter }) => notAfter)].filter((at) => at > now),
    ),
  };
}

/** CAs validate a wildcard only with DNS-01. */
export function canOrder(acme: AcmeRecord, host: string): boolean {
  return acme.directoryUrl !== "" && (!isWildcardHost(host) || findProviderName(acme, host) !== "");
}

/**
 * A TXT record can hide a host that only a wildcard DNS record covers. A site that is being served is exposed to that
 * only if its provider has proven harmless, a user asks for it, or its certificate is about to expire.
 */
export function mustSpareHost(record: CertificateRecord, acme: AcmeRecord, now: Millis): boolean {
  const isHarmless =
    record.dnsProvider === findProviderName(acme, record.name) && !record.wasHidden;
  return !isHarmless && !record.isRenewalRequested && now < sharingEnd(record);
}

/** Returns the earliest time at which the host's certificate is ordered. It may be in the past. */
export function findOrderTime(chooser: CertificateChooser, acme: AcmeRecord, host: string): Millis {
  const uploaded = chooser.findUploaded(host);
  const shared = chooser.findShared(host);
  const record = chooser.findOrdered(host);
  return Math.max(
    acme.pausedUntil,
    uploaded === undefined ? 0 : takeoverTime(uploaded),
    shared === undefined ? 0 : sharingEnd(shared),
    record === undefined ? 0 : findAttemptTime(record, acme),
  );
}

/** If the user does not replace an uploaded certificate, a successor is ordered shortly before it expires. */
function takeoverTime({ notAfter, notBefore }: CertificateRecord): Millis {
  return notAfter - Math.min(24 * 3_600_000, Math.round((notAfter - notBefore) / 10));
}

function findAttemptTime(record: CertificateRecord, acme: AcmeRecord): Millis {
  // Another kind of challenge is tried at once, so that a mistake shows now and not at the next renewal.
  const isCurrent =
    record.directoryUrl === acme.directoryUrl &&
    record.dnsProvider === findProviderName(acme, record.name) &&
    !record.isRenewalRequested;
  const dueAt = isCurrent ? record.renewAt || renewalTime(record) : 0;
  if (record.acmeRevision !== acme.revision) return dueAt;
  // Continuing an interrupted order costs the CA nothing. Without its URL, only one more order skips the back-off.
  if (record.isOrdering && (record.orderUrl !== "" || record.attempts === 1)) return 0;
  return Math.max(record.nextAttemptAt, dueAt);
}

/** Returns the time from which challenges can be answered, or undefined if no proxy is running. */
function findReadyTime(view: ReadView, { id, meta: { updatedAt } }: Service): Millis | undefined {
  const tasks = view
    .find("task", { by: "service", serviceId: id })
    .filter(({ desiredState }) => desiredState === "RUNNING");
  const isRunning = ({ status }: Task): boolean => status.state === "RUNNING";
  if (!tasks.some(isRunning)) return undefined;
  // Measured from the service's last change, so that a proxy that keeps crashing on one node delays orders only once.
  return tasks.every(isRunning) || updatedAt === undefined
    ? 0
    : fromTimestamp(updatedAt) + startWaitMs;
}
