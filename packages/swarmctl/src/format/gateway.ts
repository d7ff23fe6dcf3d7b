// Formats the gateway's routes and certificates.
import type { CertificateStatus, RouteStatus, Timestamp } from "@swarmkit/proto/types";
import { routeKey } from "@swarmkit/spec/gateway";
import type { Rows } from "./rows/row.ts";
import type { Table } from "./table.ts";
import { formatRelative } from "./time.ts";

export interface ListedRoute extends RouteStatus {
  /** The host and the path. */
  readonly name: string;
  readonly certificate: CertificateStatus | undefined;
}

const routeHeadings = {
  Route: "ROUTE",
  Service: "SERVICE",
  Port: "PORT",
  Backends: "BACKENDS",
  Certificate: "CERTIFICATE",
} as const;

const certificateHeadings = {
  Name: "NAME",
  Source: "SOURCE",
  State: "STATE",
  Expires: "EXPIRES",
  NextOrder: "NEXT ORDER",
  Hosts: "HOSTS",
} as const;

function toRouteValues(
  route: ListedRoute,
  nowMs: number,
): Record<keyof typeof routeHeadings, string> {
  const { backends, certificate, healthyBackends, ownerName } = route;
  const expiry = certificate?.notAfter && `, expiry ${formatMoment(certificate.notAfter, nowMs)}`;
  return {
    Route: routeKey(route),
    Service: route.serviceName,
    Port: String(route.port),
    Backends: ownerName === "" ? `${healthyBackends}/${backends}` : `route owned by ${ownerName}`,
    Certificate: certificate === undefined ? "none" : stateOf(certificate) + (expiry ?? ""),
  };
}

function toCertificateValues(
  certificate: CertificateStatus,
  nowMs: number,
): Record<keyof typeof certificateHeadings, string> {
  return {
    Name: certificate.name,
    Source: certificate.uploaded ? "uploaded" : "acme",
    State: stateOf(certificate) + (certificate.inUse ? "" : " (unused)"),
    Expires: formatMoment(certificate.notAfter, nowMs),
    NextOrder: formatMoment(certificate.nextAttempt, nowMs),
    Hosts: certificate.hosts.join(", "),
  };
}

export function toRouteTable(routes: readonly ListedRoute[], nowMs: number): Table {
  const rows = routes.map((route) => Object.values(toRouteValues(route, nowMs)));
  return { columns: Object.keys(routeHeadings), rows };
}

export function toRouteRows(routes: readonly ListedRoute[], nowMs: number): Rows {
  const rows = routes.map((route) => ({ values: toRouteValues(route, nowMs), labels: {} }));
  return { headings: routeHeadings, rows };
}

export function toCertificateTable(all: readonly CertificateStatus[], nowMs: number): Table {
  return {
    columns: ["Name", "Source", "State", "Expires", "Next Order", "Hosts"],
    rows: all.map((certificate) => Object.values(toCertificateValues(certificate, nowMs))),
    spares: ["Hosts"],
  };
}

export function toCertificateRows(all: readonly CertificateStatus[], nowMs: number): Rows {
  const rows = all.map((one) => ({ values: toCertificateValues(one, nowMs), labels: {} }));
  return { headings: certificateHeadings, rows };
}

/** Explains each certificate that needs the user's attention. */
export function describeProblems(
  certificates: readonly CertificateStatus[],
  nowMs: number,
): readonly string[] {
  return certificates.flatMap(
    ({ inUse, name, nextAttempt, notAfter, problem, state, uploaded }) => {
      if (problem !== "" && nextAttempt !== undefined) return `${name}: ${problem}`;
      if (!inUse || !uploaded || state === "VALID") return [];
      const verb = state === "EXPIRED" ? "expired" : "expires";
      const remedy = `replace it with swarmctl certificate add ${name}`;
      return `${name}: the uploaded certificate ${verb} ${formatMoment(notAfter, nowMs)}: ${remedy}`;
    },
  );
}

export function stateOf({ problem, state }: CertificateStatus): string {
  return state === "PENDING" && problem !== "" ? "failed" : state.toLowerCase();
}

function formatMoment(moment: Timestamp | undefined, nowMs: number): string {
  return formatRelative((moment?.seconds ?? 0) * 1000, nowMs);
}
