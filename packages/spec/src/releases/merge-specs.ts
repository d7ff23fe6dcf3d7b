// Combines the settings of two versions of a service, so that the tasks of each keep what they need.

import type {
  Endpoint,
  EndpointSpec,
  NetworkAttachmentConfig,
  PortConfig,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { publishedPortKey } from "../checks/endpoint-spec.ts";
import { isEqual } from "../equal.ts";
import { routesOf } from "../gateway/routes.ts";
import { needsIngress, wantedNetworks } from "../networks.ts";
import { withPolicy } from "../policies/policy.ts";
import { formatRoute, type Route, routeKey } from "../policies/routes-type.ts";
import { routesPolicy } from "../policies/service-policies.ts";

export function networksOf(spec: ServiceSpec): readonly NetworkAttachmentConfig[] {
  return wantedNetworks(spec.task, spec);
}

/** Returns the same object if nothing changes. */
export function withNetworks(
  spec: ServiceSpec,
  networks: readonly NetworkAttachmentConfig[],
): ServiceSpec {
  if (isEqual(networks, networksOf(spec))) return spec;
  return { ...spec, networks: [], task: { ...spec.task, networks } };
}

/** Adds networks and aliases. Returns the same object if the spec has them all. */
export function addNetworks(
  spec: ServiceSpec,
  others: readonly NetworkAttachmentConfig[],
): ServiceSpec {
  const merged = new Map(networksOf(spec).map((network) => [network.target, network]));
  for (const other of others) {
    const own = merged.get(other.target) ?? other;
    const added = other.aliases.filter((alias) => !own.aliases.includes(alias));
    merged.set(other.target, { ...own, aliases: [...own.aliases, ...added] });
  }
  return withNetworks(spec, [...merged.values()]);
}

/** Adds the networks, ports and routes of `next`, and takes the higher replica count. `old` wins any conflict. */
export function mergeSpecs(old: ServiceSpec, next: ServiceSpec): ServiceSpec {
  const replicas = Math.max(old.replicated?.replicas ?? 0, next.replicated?.replicas ?? 0);
  return {
    ...withRoutes(addNetworks(old, networksOf(next)), mergeRoutes(routesOf(old), routesOf(next))),
    endpoint: mergeEndpoints(old.endpoint, next.endpoint),
    replicated: old.replicated && { replicas },
  };
}

/** What a service has before its first version has passed. */
export function withoutExposure(spec: ServiceSpec): ServiceSpec {
  return { ...withRoutes(withNetworks(spec, []), []), endpoint: undefined };
}

/** Repeats on `base` what an update from `before` to `after` does to the replica count and the labels. */
export function repeatChanges(
  base: ServiceSpec,
  before: ServiceSpec,
  after: ServiceSpec,
): ServiceSpec {
  const [old, next] = [before.annotations.labels, after.annotations.labels];
  const labels = Object.fromEntries([
    ...Object.entries(base.annotations.labels).filter(([key]) => old[key] === next[key]),
    ...Object.entries(next).filter(([key, value]) => old[key] !== value),
  ]);
  // The label has all routes, including those that only the held version has.
  const [oldRoutes, nextRoutes] = [routesOf(before), routesOf(after)];
  const oldTexts = new Map(oldRoutes.map((route) => [routeKey(route), formatRoute(route)]));
  const nextKeys = new Set(nextRoutes.map(routeKey));
  const routes = unite(
    nextRoutes.filter((route) => oldTexts.get(routeKey(route)) !== formatRoute(route)),
    routesOf(base).filter((it) => nextKeys.has(routeKey(it)) || !oldTexts.has(routeKey(it))),
    routeKey,
  );
  const replicated = isEqual(before.replicated, after.replicated)
    ? base.replicated
    : after.replicated;
  return withRoutes({ ...base, annotations: { ...base.annotations, labels }, replicated }, routes);
}

/** Returns the spec's ports, with the numbers that the service's endpoint has assigned to them. */
export function resolvePorts(
  spec: EndpointSpec | undefined,
  endpoint: Endpoint | undefined,
): readonly PortConfig[] {
  return (spec?.ports ?? []).map((port) =>
    port.publishedPort === 0 ? (endpoint?.ports.find((it) => isSamePort(it, port)) ?? port) : port,
  );
}

/** Whether an allocated port corresponds to this entry of a spec. */
export function isSamePort(allocated: PortConfig, port: PortConfig): boolean {
  return (
    allocated.publishMode === port.publishMode &&
    allocated.protocol === port.protocol &&
    allocated.targetPort === port.targetPort &&
    allocated.name === port.name
  );
}

function mergeEndpoints(
  old: EndpointSpec | undefined,
  next: EndpointSpec | undefined,
): EndpointSpec | undefined {
  const keyOf = (port: PortConfig): string =>
    port.publishedPort === 0 ? JSON.stringify(port) : publishedPortKey(port);
  const ports = unite(old?.ports ?? [], next?.ports ?? [], keyOf);
  if (ports.length === (old?.ports.length ?? 0)) return old;
  const merged = { mode: old?.mode ?? "VIP", ports };
  return needsIngress(merged) ? { mode: "VIP", ports } : merged;
}

/** A route that both versions have keeps the restrictions of either, because it leads to the tasks of both. */
function mergeRoutes(old: readonly Route[], next: readonly Route[]): readonly Route[] {
  const others = new Map(next.map((route) => [routeKey(route), route]));
  return unite(old, next, routeKey).map((route) => {
    const other = others.get(routeKey(route));
    if (other === undefined || (route.redirect ?? other.redirect) !== undefined) return route;
    const { allow, auth, forwardAuth } = other;
    // Either version may trust a header, so a client must be able to set none of them.
    const names = new Set([route, other].flatMap(({ authHeaders = [] }) => authHeaders));
    return {
      ...(allow && { allow }),
      ...(auth && { auth }),
      ...(forwardAuth && { forwardAuth }),
      ...route,
      ...(names.size > 0 && { authHeaders: [...names].sort() }),
    };
  });
}

function withRoutes(spec: ServiceSpec, routes: readonly Route[]): ServiceSpec {
  return isEqual(routesOf(spec), routes) ? spec : withPolicy(spec, routesPolicy, routes);
}

function unite<T>(first: readonly T[], second: readonly T[], keyOf: (item: T) => string): T[] {
  const keys = new Set(first.map(keyOf));
  return [...first, ...second.filter((item) => !keys.has(keyOf(item)))];
}
