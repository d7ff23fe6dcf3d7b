// The gateway's objects in the store, and which service owns each route.
import type {
  GatewayRoute,
  Network,
  Node,
  ProxySettings,
  Service,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import {
  acmeKey,
  acmeRecords,
  gatewayIpv6Name,
  gatewayName,
  gatewayPortsOf,
  isGateway,
  isIsolated,
  listRouteOptions,
  noAcme,
  type Route,
  readClientConnectionsMax,
  routeKey,
  routesOf,
} from "@swarmkit/spec/gateway";
import { inForce } from "@swarmkit/spec/in-force";
import { parseMessage } from "@swarmkit/spec/records";
import { compareTimestamps } from "../lib/time.ts";
import { findRecord, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { findRouteUsers } from "./route-users.ts";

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
  return findLastSettings(view)?.isolated === true;
}

/** Returns the settings from when the gateway was last disabled. Release 0.3.0 stored fewer of them. */
export function findLastSettings(view: ReadView): ProxySettings | undefined {
  const text = findRecord(view, acmeRecords, acmeKey)?.lastSettings;
  return text ? parseMessage("ProxySettings", text) : undefined;
}

/** Returns the nodes with a proxy whose release lacks a feature. */
export function listOlderGatewayNodes(
  view: ReadView,
  supports: (node: Node) => boolean,
): readonly Node[] {
  const serviceId = findGateway(view)?.id ?? "";
  const proxies = view.find("task", { by: "service", serviceId }).filter(isWanted);
  const nodes = new Set(proxies.flatMap(({ nodeId }) => view.get("node", nodeId) ?? []));
  return [...nodes].filter((node) => node.description && !supports(node));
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
    args: spec.task.container?.args ?? [],
    clientConnections: readClientConnectionsMax(spec.task.container),
    ipv6: spec.task.networks.some(
      ({ target }) => tx.get("network", target)?.spec.annotations.name === gatewayIpv6Name,
    ),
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

/** A route that only a canary has takes its users from the canary's spec. */
export function toGatewayRoute(view: ReadView, route: OwnedRoute): GatewayRoute {
  const { auth, host, path, port, service } = route;
  const specs = [service.spec, view.get("service", service.id)?.spec ?? service.spec];
  const found = auth === undefined ? undefined : findRouteUsers(view, auth, specs);
  const users = found?.ok ? found.value : [];
  return { host, path, port, serviceId: service.id, options: listRouteOptions(route), users };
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
