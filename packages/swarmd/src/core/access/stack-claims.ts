// Published ports and routes belong to the whole swarm. A stack keeps those that it has, and needs a grant for others.
import type { PortConfig, ServiceSpec } from "@swarmkit/proto/types";
import { webName } from "@swarmkit/spec/access";
import { isIsolated, type Route, routeKey, routesOf, routesPolicy } from "@swarmkit/spec/gateway";
import { findGateway } from "../records/gateway.ts";
import { inForce } from "../records/in-force.ts";
import { type FieldRule, needsAdmin, type Place, problem } from "./field-rules.ts";
import { findServiceStack } from "./ownership.ts";
import { adviseGrant, type Problems } from "./scope.ts";

/** The swarm chooses a free port for 0. */
export const publishedPortRule: FieldRule<number> = (port, place) => {
  if (port === 0 || place.user.ports.some((range) => isInRange(port, range))) return [];
  const isHeld = ({ publishedPort }: PortConfig): boolean => publishedPort === port;
  if (listSpecs(place).own.some(({ endpoint }) => endpoint?.ports.some(isHeld))) return [];
  return problem(
    place,
    `port ${port} is not granted, and ${adviseGrant(place, `--port-add ${port}`)}`,
  );
};

export function checkRouteClaims(spec: ServiceSpec, place: Place): Problems {
  const routes = routesOf(spec);
  if (routes.length === 0) return [];
  const at = { ...place, path: `annotations.labels[${routesPolicy.label}]` };
  const gateway = findGateway(place.view);
  if (gateway !== undefined && !isIsolated(gateway.spec)) {
    const why =
      "a routed service could reach those of other stacks, so a route needs the admin role";
    return problem(at, `${why} until an administrator runs 'swarmctl gateway enable --isolate'`);
  }
  const { others, own } = listSpecs(place);
  const held = new Set(own.flatMap(routesOf).map(routeKey));
  const foreign = others.flatMap(routesOf);
  // Browsers send the web UI's cookies to every path of its host.
  const webHosts = others
    .filter(({ annotations }) => annotations.name === webName)
    .flatMap(routesOf);
  const onWebHost = routes.find(({ host }) => webHosts.some((web) => web.host === host));
  if (onWebHost !== undefined)
    return needsAdmin(at, `a route on the host of the web UI (${onWebHost.host})`);
  return routes
    .filter((route) => !held.has(routeKey(route)))
    .filter((route) => !place.user.routes.some((grant) => covers(grant, route, foreign)))
    .map(routeKey)
    .flatMap((key) =>
      problem(at, `route ${key} is not granted, and ${adviseGrant(place, `--route-add ${key}`)}`),
    );
}

/** A longer path takes requests away from a shorter one, so only a grant that names it may add a path below another stack's route. */
function covers(grant: string, route: Route, foreign: readonly Route[]): boolean {
  const rivals = foreign.filter(({ host }) => host === route.host);
  if (grant.startsWith("*.")) return route.host.endsWith(grant.slice(1)) && rivals.length === 0;
  const key = routeKey(route).toLowerCase();
  const isBelow = (path: string, parent: string): boolean => `${path}/`.startsWith(`${parent}/`);
  const isTaken = (rival: Route): boolean => {
    const rivalKey = routeKey(rival).toLowerCase();
    return isBelow(key, rivalKey) && isBelow(rivalKey, grant);
  };
  return isBelow(key, grant) && !rivals.some(isTaken);
}

function isInRange(port: number, range: string): boolean {
  const [first = Number.NaN, last = first] = range.split("-").map(Number);
  return port >= first && port <= last;
}

/** Includes the specs that are still in force during a held update. */
function listSpecs({
  stack,
  view,
}: Place): Readonly<Record<"own" | "others", readonly ServiceSpec[]>> {
  const specs = view
    .find("service", { by: "all" })
    .flatMap((service) => [service.spec, inForce(view, service).spec]);
  const { own = [], others = [] } = Object.groupBy(specs, (spec) =>
    findServiceStack(view, spec) === stack ? "own" : "others",
  );
  return { own, others };
}
