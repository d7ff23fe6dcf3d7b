// Validates a service's routes, and attaches the service to the gateway's network.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { routeKey, routesOf, withGatewayNetwork } from "@swarmkit/spec/gateway";
import { type Refusal, refuse } from "../lib/outcome.ts";
import {
  findGateway,
  findGatewayNetwork,
  findRouteConflict,
  listRoutes,
} from "../store/gateway.ts";
import type { ReadView } from "../store/types.ts";

/** All routes go to a node in one message, which this keeps below gRPC's 4 MiB. */
export const routesMax = 5000;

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
  const present = new Set((current === undefined ? [] : routesOf(current.spec)).map(routeKey));
  const added = routes.find((route) => !present.has(routeKey(route)));
  if (added === undefined) return undefined;
  if (findGateway(view) === undefined) {
    const what = `route ${routeKey(added)} needs the gateway`;
    return refuse("failed-precondition", `${what}: run swarmctl gateway enable`);
  }
  const conflict = findRouteConflict(view, serviceId, spec);
  if (conflict !== undefined) {
    const what = `route ${routeKey(conflict)} belongs to service ${conflict.service.spec.annotations.name}`;
    return refuse("invalid-argument", `${what}: remove it there first, or use another path`);
  }
  if (listRoutes(view).length - present.size + routes.length <= routesMax) return undefined;
  return refuse("resource-exhausted", `a swarm can have at most ${routesMax} routes`);
}

function isHostNetwork(view: ReadView, id: string): boolean {
  return view.get("network", id)?.spec.driverConfig?.name === "host";
}
