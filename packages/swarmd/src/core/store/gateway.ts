// The gateway's objects in the store, and which service owns each route.
import type { Network, ProxySettings, Service, ServiceSpec } from "@swarmkit/proto/types";
import {
  acmeKey,
  acmeRecords,
  gatewayName,
  gatewayPortsOf,
  isGateway,
  isIsolated,
  noAcme,
  type Route,
  routeKey,
  routesOf,
} from "@swarmkit/spec/gateway";
import { compareTimestamps } from "../lib/time.ts";
import { inForce } from "./in-force.ts";
import { findRecord, putRecord } from "./records.ts";
import type { ReadView, WriteTransaction } from "./types.ts";

export interface OwnedRoute extends Route {
  readonly service: Service;
}

export function findGateway(view: ReadView): Service | undefined {
  const [service] = view.find("service", { by: "name", name: gatewayName });
  return service !== undefined && isGateway(service.spec.annotations) ? service : undefined;
}

export function findGatewayNetwork(view: ReadView): Network | undefined {
  const [network] = view.find("network", { by: "name", name: gatewayName });
  return network;
}

export function isIsolatedNetwork(view: ReadView, { spec }: Network): boolean {
  if (spec.annotations.name !== gatewayName) return false;
  const gateway = findGateway(view);
  if (gateway !== undefined) return isIsolated(gateway.spec);
  const lastSettings = findRecord(view, acmeRecords, acmeKey)?.lastSettings || "{}";
  return (JSON.parse(lastSettings) as Partial<ProxySettings>).isolated === true;
}

/** Call this when a service is removed. The gateway's settings outlive it, so that disabling it loses nothing. */
export function keepGatewaySettings(tx: WriteTransaction, { spec }: Service): void {
  if (!isGateway(spec.annotations)) return;
  const { http, https } = gatewayPortsOf(spec.endpoint);
  const settings: ProxySettings = {
    image: spec.task.container?.image ?? "",
    constraints: spec.task.placement?.constraints ?? [],
    httpPort: http,
    httpsPort: https,
    isolated: isIsolated(spec),
  };
  const acme = findRecord(tx, acmeRecords, acmeKey) ?? noAcme;
  putRecord(tx, acmeRecords, acmeKey, { ...acme, lastSettings: JSON.stringify(settings) });
}

/** Returns the routes in force of all services, including those that another service owns. Older services come first. */
export function listRoutes(view: ReadView): readonly OwnedRoute[] {
  return view
    .find("service", { by: "all" })
    .map((service) => inForce(view, service))
    .filter(({ spec }) => routesOf(spec).length > 0)
    .sort(byAge)
    .flatMap((service) => routesOf(service.spec).map((route) => ({ ...route, service })));
}

/**
 * Returns the routes in effect, by host and path. A manager that does not know routes accepts duplicates, and then the
 * older service wins.
 */
export function findRouteOwners(view: ReadView): ReadonlyMap<string, OwnedRoute> {
  const owners = new Map<string, OwnedRoute>();
  for (const route of listRoutes(view)) {
    if (!owners.has(routeKey(route))) owners.set(routeKey(route), route);
  }
  return owners;
}

/** Returns another service's route that `spec` would newly claim for this service. */
export function findRouteConflict(
  view: ReadView,
  serviceId: string,
  spec: ServiceSpec,
): OwnedRoute | undefined {
  const added = new Set(routesOf(spec).map(routeKey));
  const current = view.get("service", serviceId);
  for (const route of current === undefined ? [] : listClaims(view, current))
    added.delete(routeKey(route));
  if (added.size === 0) return undefined;
  return view
    .find("service", { by: "all" })
    .flatMap((service) => listClaims(view, service))
    .find((route) => added.has(routeKey(route)));
}

/** A held version's routes are not served yet, but they are reserved for it. */
function listClaims(view: ReadView, service: Service): readonly OwnedRoute[] {
  return [...new Set([service, inForce(view, service)])]
    .flatMap(({ spec }) => routesOf(spec))
    .map((route) => ({ ...route, service }));
}

function byAge(left: Service, right: Service): number {
  const [first, second] = [left.meta.createdAt, right.meta.createdAt];
  return (first && second && compareTimestamps(first, second)) || (left.id < right.id ? -1 : 1);
}
