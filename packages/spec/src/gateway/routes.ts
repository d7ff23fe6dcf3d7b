import type { ServiceSpec } from "@swarmkit/proto/types";
import { readPolicy } from "../policies/policy.ts";
import type { Route } from "../policies/routes-type.ts";
import { routesPolicy } from "../policies/service-policies.ts";

/** Every change to a service reads the routes of all others, and specs are immutable. */
const parsed = new WeakMap<ServiceSpec, readonly Route[]>();

export function routesOf(spec: ServiceSpec): readonly Route[] {
  if (spec.annotations.labels[routesPolicy.label] === undefined) return routesPolicy.default;
  const routes = parsed.get(spec) ?? readPolicy(routesPolicy, spec);
  parsed.set(spec, routes);
  return routes;
}

/**
 * Attaches a service to the gateway's network while it has routes. A service that attaches itself and never had routes
 * is left alone. `before` is undefined for a new service.
 */
export function withGatewayNetwork(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  networkId: string,
): ServiceSpec {
  const present = spec.task.networks.length > 0 ? spec.task.networks : spec.networks;
  const others = present.filter(({ target }) => target !== networkId);
  const isAttached = others.length < present.length;
  const isRouted = routesOf(spec).length > 0;
  const wasRouted = before !== undefined && routesOf(before).length > 0;
  if (isRouted === isAttached || !(isRouted || wasRouted)) return spec;
  const attachment = { target: networkId, aliases: [], addresses: [], driverAttachmentOpts: {} };
  const networks = isRouted ? [...others, attachment] : others;
  return { ...spec, networks: [], task: { ...spec.task, networks } };
}
