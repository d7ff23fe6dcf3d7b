// Validates a service's routes, and attaches the service to the gateway's network.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { findWebOrigin, webName } from "@swarmkit/spec/access";
import {
  formatRoute,
  isExtendedRoute,
  listRouteOptions,
  type Route,
  routeKey,
  routesOf,
  supportsExtendedRoutes,
  wildcardOf,
  withGatewayNetwork,
} from "@swarmkit/spec/gateway";
import { supportsRouteOptions } from "@swarmkit/spec/policies";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { hostOf } from "../model/engine-support.ts";
import { checkFirstUse } from "../records/manager-support.ts";
import {
  findGateway,
  findGatewayNetwork,
  findRouteConflict,
  listOlderGatewayNodes,
  listRoutes,
  toGatewayRoute,
} from "../routes/gateway.ts";
import { findRouteUsers } from "../routes/route-users.ts";
import type { ReadView } from "../store/types.ts";

/** All routes go to a node in one message, which this keeps below gRPC's 4 MiB. */
export const routesMax = 5000;
/** The same message has the options and the users of every route. */
const optionCharactersMax: number = 512 * 1024;
/** The proxy removes every spelling of these headers from each of the service's requests. */
const authHeadersMax = 32;

/** `before` is undefined for a new service. */
export function withRoutes(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  view: ReadView,
): ServiceSpec {
  const network = findGatewayNetwork(view);
  return network === undefined ? spec : withGatewayNetwork(spec, before, network.id);
}

/** Routes that the service already has are not checked, so that it can be updated while the gateway is disabled. */
export function checkRoutes(
  serviceId: string,
  spec: ServiceSpec,
  view: ReadView,
): Refusal | undefined {
  const routes = routesOf(spec);
  if (routes.length === 0) return undefined;
  if (spec.task.networks.some(({ target }) => isHostNetwork(view, target))) {
    const why = "the gateway reaches tasks over an overlay network";
    return refuse("invalid-argument", `a service on the host network cannot have routes: ${why}`);
  }
  const current = view.get("service", serviceId);
  const before = current === undefined ? [] : routesOf(current.spec);
  const refusal = checkOptions(serviceId, spec, before, view);
  if (refusal !== undefined) return refusal;
  const present = new Set(before.map(routeKey));
  const added = routes.find((route) => !present.has(routeKey(route)));
  if (added === undefined) return undefined;
  if (findGateway(view) === undefined) {
    const what = `route ${routeKey(added)} needs the gateway`;
    return refuse("failed-precondition", `${what}; run 'swarmctl gateway enable'`);
  }
  const conflict = findRouteConflict(view, serviceId, spec);
  if (conflict !== undefined) {
    const what = `route ${routeKey(conflict)} belongs to service ${conflict.service.spec.annotations.name}`;
    return refuse("invalid-argument", `${what}; use another path, or remove it there first`);
  }
  const shared = findSharedWebHost(view, serviceId, spec, present);
  if (shared !== undefined) {
    const why =
      "another service on the web UI's host would receive the session cookies of the web UI";
    return refuse("invalid-argument", `route ${routeKey(shared)}: ${why}; use another host name`);
  }
  if (listRoutes(view).length - present.size + routes.length <= routesMax) return undefined;
  return refuse("resource-exhausted", `a swarm can have at most ${routesMax} routes`);
}

/** Returns a new route of the service that would put it and another service on one host, if either is the web UI. */
function findSharedWebHost(
  view: ReadView,
  serviceId: string,
  spec: ServiceSpec,
  present: ReadonlySet<string>,
): Route | undefined {
  const isWeb = (one: ServiceSpec): boolean =>
    one.annotations.name === webName && findWebOrigin(one) !== undefined;
  const hosts = listRoutes(view)
    .filter(({ service }) => service.id !== serviceId && (isWeb(spec) || isWeb(service.spec)))
    .map(({ host }) => host);
  return routesOf(spec).find(
    (route) => !present.has(routeKey(route)) && hosts.includes(route.host),
  );
}

function checkOptions(
  serviceId: string,
  spec: ServiceSpec,
  before: readonly Route[],
  view: ReadView,
): Refusal | undefined {
  const hasOptions = (route: Route): boolean => listRouteOptions(route).length > 0;
  const routes = routesOf(spec).filter((route) => hasOptions(route) || isExtendedRoute(route));
  if (routes.length === 0) return undefined;
  if (new Set(routes.flatMap(({ authHeaders = [] }) => authHeaders)).size > authHeadersMax) {
    const what = `the routes name more than ${authHeadersMax} headers with auth-header`;
    return refuse("invalid-argument", `${what}; remove some of them`);
  }
  const others = listRoutes(view).filter((route) => route.service.id !== serviceId);
  let size = others
    .filter(hasOptions)
    .map((route) => toGatewayRoute(view, route))
    .reduce((sum, { options, users }) => sum + [...options, ...users].join().length, 0);
  for (const route of routes) {
    const users = route.auth === undefined ? undefined : findRouteUsers(view, route.auth, [spec]);
    if (users?.ok === false)
      return refuse("invalid-argument", `route ${routeKey(route)}: ${users.message}`);
    size += [...listRouteOptions(route), ...(users?.value ?? [])].join().length;
    if (size <= optionCharactersMax) continue;
    const what = "the options and users of all routes";
    return refuse("resource-exhausted", `${what} exceed ${optionCharactersMax} characters`);
  }
  const known = new Set(before.map(formatRoute));
  const changed = routes.filter((route) => !known.has(formatRoute(route)));
  const byHost = Map.groupBy([...others, ...routesOf(spec)], ({ host }) => host);
  const looping = changed.find((route) => redirectsToItself(route, byHost));
  if (looping !== undefined) {
    const why = "its redirects lead back to it; change or remove the other redirect first";
    return refuse("invalid-argument", `route ${routeKey(looping)}: ${why}`);
  }
  return checkSupport(changed, view);
}

function checkSupport(changed: readonly Route[], view: ReadView): Refusal | undefined {
  const added = changed.find(isExtendedRoute) ?? changed[0];
  if (added === undefined) return undefined;
  const [feature, supports, what] = isExtendedRoute(added)
    ? ([
        "extended-routes",
        supportsExtendedRoutes,
        "wildcards and the newer route options",
      ] as const)
    : (["route-options", supportsRouteOptions, "route options"] as const);
  const older = listOlderGatewayNodes(view, supports).map(hostOf);
  if (older.length === 0) return checkFirstUse(view, feature);
  const why = `these nodes run a release without ${what}: ${older.slice(0, 10).join(", ")}`;
  return refuse("failed-precondition", `route ${routeKey(added)}: ${why}; upgrade them first`);
}

/** Browsers cache a permanent redirect, so a loop would outlast its correction. */
function redirectsToItself(start: Route, byHost: ReadonlyMap<string, readonly Route[]>): boolean {
  const visited = new Set<Route>();
  let route: Route | undefined = start;
  while (route?.redirect !== undefined && !visited.has(route)) {
    visited.add(route);
    const name: string = route.redirect;
    [route] = (byHost.get(name) ?? byHost.get(wildcardOf(name)) ?? [])
      .filter((it) => `${start.path}/`.startsWith(`${it.path}/`))
      .sort((a, b) => b.path.length - a.path.length);
  }
  return visited.size > 0 && route === start;
}

function isHostNetwork(view: ReadView, id: string): boolean {
  return view.get("network", id)?.spec.driverConfig?.name === "host";
}
