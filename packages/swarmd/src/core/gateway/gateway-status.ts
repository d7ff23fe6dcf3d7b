// Describes the routes and certificates to API clients.
import type {
  CertificateState,
  CertificateStatus,
  GetGatewayResponse,
  Service,
} from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import {
  type AcmeRecord,
  acmeKey,
  acmeRecords,
  type CertificateRecord,
  certificateKey,
  isWildcardHost,
  listRouteOptions,
  noAcme,
  renewalTime,
  routeKey,
} from "@swarmkit/spec/gateway";
import { isAvailable } from "@swarmkit/spec/health";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { findRecord } from "../records/records.ts";
import {
  findGateway,
  findGatewayNetwork,
  findLastSettings,
  findRouteOwners,
  listRoutes,
} from "../routes/gateway.ts";
import type { ReadView } from "../store/types.ts";
import { CertificateChooser } from "./choose-certificate.ts";
import { toDnsSettings } from "./dns-settings.ts";
import { explainWildcard } from "./explain-failure.ts";
import { findOrder } from "./order-steps.ts";
import { canOrder, findOrderTime } from "./plan-orders.ts";

export function describeGateway(
  view: ReadView,
  now: Millis,
  { countsBackends = true }: { readonly countsBackends?: boolean } = {},
): GetGatewayResponse {
  const gateway = findGateway(view);
  const acme = findRecord(view, acmeRecords, acmeKey);
  const ordering = gateway !== undefined && acme?.directoryUrl !== "" ? acme : undefined;
  const chooser = new CertificateChooser(view, now);
  const all = listRoutes(view).toSorted((left, right) =>
    compareText(routeKey(left), routeKey(right)),
  );
  const findPending = (host: string): CertificateRecord | undefined =>
    ordering || (gateway && isWildcardHost(host)) ? findOrder(view, host) : undefined;
  const byHost = new Map(all.map(({ host }) => [host, chooser.choose(host) ?? findPending(host)]));
  const used = new Map(
    [...byHost.values()].flatMap((record) => (record ? [[certificateKey(record), record]] : [])),
  );
  const owners = findRouteOwners(view);
  const services = new Set(countsBackends ? all.map(({ service }) => service) : []);
  const counts = new Map([...services].map((service) => [service, countBackends(view, service)]));
  const routes = all.map(({ service, ...route }) => {
    const certificate = byHost.get(route.host);
    const owner = owners.get(routeKey(route))?.service ?? service;
    return {
      host: route.host,
      path: route.path,
      port: route.port,
      ...(counts.get(service) ?? { healthyBackends: 0, backends: 0 }),
      serviceId: service.id,
      serviceName: service.spec.annotations.name,
      certificateId: certificate === undefined ? "" : certificateKey(certificate),
      ownerName: owner.id === service.id ? "" : owner.spec.annotations.name,
      options: listRouteOptions(route),
    };
  });
  const needsOwn = ({ isUploaded, name }: CertificateRecord): boolean =>
    !isUploaded && byHost.has(name) && chooser.findShared(name) === undefined;
  const certificates = [...new Map([...chooser.records, ...used])]
    .filter(([, record]) => record.fingerprint !== "" || needsOwn(record))
    .sort(([left], [right]) => compareText(left, right))
    .map(
      ([key, record]): CertificateStatus => ({
        ...describeCertificate(record, now),
        ...describeOrder(record, {
          acme: acme ?? noAcme,
          chooser,
          now,
          isWanted: gateway !== undefined && needsOwn(record),
        }),
        inUse: used.has(key),
      }),
    );
  return {
    serviceId: gateway?.id ?? "",
    acme: acme && { directoryUrl: acme.directoryUrl, email: acme.email, rootsPem: acme.rootsPem },
    dns: acme?.dnsProvider ? toDnsSettings(acme) : undefined,
    routes,
    certificates,
    lastSettings: gateway === undefined ? findLastSettings(view) : undefined,
  };
}

interface OrderFacts {
  readonly acme: AcmeRecord;
  readonly chooser: CertificateChooser;
  readonly now: Millis;
  /** Whether an enabled gateway needs a certificate under this name. */
  readonly isWanted: boolean;
}

function describeOrder(
  record: CertificateRecord,
  { acme, chooser, isWanted, now }: OrderFacts,
): Pick<CertificateStatus, "nextAttempt" | "problem"> {
  const { name } = record;
  // A failure under earlier ACME settings says nothing about the current ones.
  const problem = record.acmeRevision === acme.revision ? record.problem : "";
  if (isWanted && canOrder(acme, name))
    return { problem, nextAttempt: toTimestamp(Math.max(now, findOrderTime(chooser, acme, name))) };
  if (!isWildcardHost(name)) return { problem };
  return { problem: isWanted && !chooser.findUploaded(name) ? explainWildcard(acme) : "" };
}

function describeCertificate(
  record: CertificateRecord,
  now: Millis,
): Omit<CertificateStatus, "inUse" | "problem"> {
  const { attempts, explanationUrl, fingerprint, issuer, name } = record;
  return {
    id: certificateKey(record),
    name,
    uploaded: record.isUploaded,
    hosts: record.hosts.split(","),
    state: stateOf(record, now),
    fingerprint,
    issuer,
    ...(fingerprint !== "" && {
      notBefore: toTimestamp(record.notBefore),
      notAfter: toTimestamp(record.notAfter),
    }),
    attempts,
    explanationUrl,
  };
}

function stateOf(record: CertificateRecord, now: Millis): CertificateState {
  if (record.fingerprint === "") return "PENDING";
  if (now >= record.notAfter) return "EXPIRED";
  return now >= renewalTime(record) ? "EXPIRING" : "VALID";
}

function countBackends(
  view: ReadView,
  { id }: Service,
): { readonly healthyBackends: number; readonly backends: number } {
  const networkId = findGatewayNetwork(view)?.id;
  const wanted = view
    .find("task", { by: "service", serviceId: id })
    .filter(({ desiredState }) => desiredState === "RUNNING" || desiredState === "READY");
  const healthy = wanted.filter(
    ({ networks, status }) =>
      isAvailable(status) && networks.some(({ network }) => network?.id === networkId),
  );
  return { healthyBackends: healthy.length, backends: wanted.length };
}
