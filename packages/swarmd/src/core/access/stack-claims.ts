// Published ports and routes belong to the whole swarm. A stack keeps those that it owns, and needs a grant for others.
import type { PortConfig, ServiceSpec } from "@swarmkit/proto/types";
import { type Grant, webName } from "@swarmkit/spec/access";
import {
  isIsolated,
  isWildcardHost,
  type Route,
  routeKey,
  routesOf,
  routesPolicy,
  wildcardOf,
} from "@swarmkit/spec/gateway";
import { inForce } from "@swarmkit/spec/in-force";
import type { ClaimKey } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import { findClaim, listClaims } from "../records/claims.ts";
import { findGateway } from "../routes/gateway.ts";
import { listGrants } from "../routes/reserved-hosts.ts";
import { type FieldRule, type Place, problem } from "./field-rules.ts";
import { adviseGrant, grantIn, type Problems } from "./scope.ts";

/** The swarm chooses a free port for 0. */
export const publishedPortRule: FieldRule<number> = (port, place) => {
  if (port === 0 || grantIn(place.user, place.stack).ports.some((range) => isInRange(port, range)))
    return [];
  if (findClaim(place.view, { kind: "port", name: String(port), stack: place.stack })) return [];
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
  // The handler refuses such a route to every role, so advice to grant it would mislead.
  const webHosts = others
    .filter(({ annotations }) => annotations.name === webName)
    .flatMap(routesOf);
  const onWebHost = routes.find(({ host }) => webHosts.some((web) => web.host === host));
  if (onWebHost !== undefined)
    return problem(at, `no grant covers ${onWebHost.host}, the host of the web UI`);
  return routes
    .filter((route) => !held.has(routeKey(route)))
    .filter(
      (route) =>
        !findClaim(place.view, { kind: "route", name: routeKey(route), stack: place.stack }),
    )
    .flatMap((route) => checkClaim(route, foreign, at));
}

function checkClaim(route: Route, foreign: readonly Route[], place: Place): Problems {
  const key = routeKey(route);
  const path = key.toLowerCase();
  const rivals = foreign
    .filter(({ host }) => host === route.host)
    .map((rival) => routeKey(rival).toLowerCase());
  const grants = grantIn(place.user, place.stack).routes.filter((grant) => coversRoute(grant, key));
  const advice = adviseGrant(place, `--route-add ${key}`);
  if (rivals.includes(path))
    return problem(
      place,
      `route ${key} belongs to another stack; ask an administrator to check 'swarmctl route ls'`,
    );
  if (grants.length === 0) return problem(place, `route ${key} is not granted, and ${advice}`);
  if (isWildcardHost(route.host)) return checkWildcardClaim(route, rivals, grants, place);
  const wildcard = wildcardOf(route.host);
  // Another stack's wildcard serves the host, or that stack lets the host's owner decide who may log in.
  const isRelied = foreign.some(
    ({ forwardAuth, host }) =>
      host === wildcard || (forwardAuth !== undefined && isBelow(forwardAuth, route.host)),
  );
  // A longer path takes requests away from a shorter one, so the grant must be more specific than the rival's route.
  const isFree = (grant: string): boolean =>
    isWildcardHost(grant)
      ? rivals.length === 0 && !isRelied && !isReserved(route.host, place)
      : !rivals.some((rival) => isBelow(path, rival) && isBelow(rival, grant));
  return grants.some(isFree)
    ? []
    : problem(
        place,
        `route ${key} is on another stack's host, so it needs a grant of its own, and ${advice}`,
      );
}

/**
 * A wildcard takes every free name at once, so its grant must be more specific than that of any other stack. The gateway
 * keeps the names that are not free away from it.
 */
function checkWildcardClaim(
  { host }: Route,
  rivals: readonly string[],
  grants: readonly string[],
  place: Place,
): Problems {
  const length = Math.max(...grants.map((grant) => grant.length));
  const isShared = listForeignGrants(place).some(
    (grant) => grant.length >= length && coversRoute(grant, host),
  );
  if (rivals.length === 0 && !isShared && !isKept(host, place)) return [];
  const remedy = "name each host, or ask an administrator to deploy this route";
  return problem(place, `other stacks use ${host} or have a grant for it; ${remedy}`);
}

/** Whether other stacks own a route on the host, or their grant names it. Those stacks may not be deployed at present. */
function isReserved(host: string, place: Place): boolean {
  return isKept(host, place) || listForeignGrants(place).some((grant) => isBelow(grant, host));
}

function isKept(host: string, { user, view }: Place): boolean {
  return listClaims(view, "route", host).some((claim) => !user.stacks.includes(claim.stack));
}

function listForeignGrants({ stack, view }: Place): readonly string[] {
  return listGrants(view).flatMap(({ routes, stacks }) => (stacks.includes(stack) ? [] : routes));
}

export function isGranted(
  { ports, routes, stacks }: Grant,
  { kind, name, stack }: ClaimKey,
): boolean {
  if (!stacks.includes(stack)) return false;
  return kind === "port"
    ? ports.some((range) => isInRange(Number(name), range))
    : routes.some((grant) => coversRoute(grant, name));
}

function coversRoute(grant: string, key: string): boolean {
  const [host = ""] = key.split("/");
  return isWildcardHost(grant) ? host.endsWith(grant.slice(1)) : isBelow(key.toLowerCase(), grant);
}

function isBelow(path: string, parent: string): boolean {
  return `${path}/`.startsWith(`${parent}/`);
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
    stackOf({ spec }) === stack ? "own" : "others",
  );
  return { own, others };
}
