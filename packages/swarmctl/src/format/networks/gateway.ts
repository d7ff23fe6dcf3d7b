// Formats the gateway's routes and certificates.

import type { CertificateStatus, RouteStatus, Service } from "@swarmkit/proto/types";
import { routeKey, upgradeArguments } from "@swarmkit/spec/gateway";
import { formatMoment } from "@swarmkit/spec/problems";
import type { Table } from "../table.ts";

export interface ListedRoute extends RouteStatus {
  /** The host and the path. */
  readonly name: string;
  readonly certificate: CertificateStatus | undefined;
}

function toRouteValues(route: ListedRoute, nowMs: number): readonly string[] {
  const { backends, certificate, healthyBackends, ownerName } = route;
  const expiry = certificate?.notAfter && `, expiry ${formatMoment(certificate.notAfter, nowMs)}`;
  return [
    routeKey(route),
    route.serviceName,
    route.port === 0 ? "" : String(route.port),
    ownerName === "" ? `${healthyBackends}/${backends}` : `route owned by ${ownerName}`,
    certificate === undefined ? "none" : stateOf(certificate) + (expiry ?? ""),
  ];
}

function toCertificateValues(certificate: CertificateStatus, nowMs: number): readonly string[] {
  return [
    certificate.name,
    certificate.uploaded ? "uploaded" : "acme",
    stateOf(certificate) + (certificate.inUse ? "" : " (unused)"),
    formatMoment(certificate.notAfter, nowMs),
    formatMoment(certificate.nextAttempt, nowMs),
    certificate.hosts.join(", "),
  ];
}

export function toRouteTable(routes: readonly ListedRoute[], nowMs: number): Table {
  const rows = routes.map((route) => [...toRouteValues(route, nowMs), route.options.join(" ")]);
  return { columns: ["Route", "Service", "Port", "Backends", "Certificate", "Options"], rows };
}

export function toCertificateTable(all: readonly CertificateStatus[], nowMs: number): Table {
  return {
    columns: ["Name", "Source", "State", "Expires", "Next Order", "Hosts"],
    rows: all.map((certificate) => toCertificateValues(certificate, nowMs)),
    spares: ["Hosts"],
  };
}

/** Lists the pages on which the CA explains its renewal windows. One incident can affect every certificate. */
export function describeExplanations(
  certificates: readonly CertificateStatus[],
): readonly string[] {
  const explained = certificates.filter(({ explanationUrl, inUse }) => inUse && explanationUrl);
  return [...Map.groupBy(explained, ({ explanationUrl }) => explanationUrl)].map(([url, group]) => {
    const subject = group.length === 1 ? group[0]?.name : `${group.length} certificates`;
    return `${subject}: the CA explains the renewal time at ${url}`;
  });
}

export function stateOf({ problem, state }: CertificateStatus): string {
  return state === "PENDING" && problem !== "" ? "failed" : state.toLowerCase();
}

/** An upgrade keeps an earlier release's defaults, because applying the new ones interrupts traffic. */
export function describeOutdatedSettings(gateway: Service | undefined): string | undefined {
  const args = gateway?.spec.task.container?.args ?? [];
  if (upgradeArguments(args) === args) return undefined;
  return "the gateway has no read timeout, so silent clients can hold connections forever: run 'swarmctl gateway enable' to apply the new default; each node refuses connections while its proxy restarts";
}
