// Warnings about routes that would admit everyone, or nobody.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { findAuthenticatorFault } from "../gateway/authenticators.ts";
import { routesOf } from "../gateway/routes.ts";
import { nameSome } from "../parse/name-some.ts";
import { type Route, routeKey, wildcardOf } from "../policies/routes-type.ts";
import { stackOf } from "../stack/labels.ts";
import { cacheByIdentity } from "../swarm-state.ts";
import { serviceName } from "../text/names.ts";
import type { Objections, Proposal, ProposedService } from "./proposal.ts";

/** The routes of the whole swarm after the change, so the order of a deployment's services does not matter. */
const indexRoutes = cacheByIdentity(
  ({ unconfinedSpecs }: Proposal): ReadonlyMap<string, Route> =>
    new Map(unconfinedSpecs.flatMap(routesOf).map((route) => [routeKey(route), route])),
);

export function findMissingAuthenticators(stack: string, proposal: Proposal): Objections {
  const specs = proposal.specs.filter((spec) => stackOf({ spec }) === stack);
  return specs.flatMap((spec) =>
    routesOf(spec).flatMap(({ forwardAuth, ...route }) => {
      const fault =
        forwardAuth && findAuthenticatorFault(forwardAuth, indexRoutes(proposal).get(forwardAuth));
      if (!fault) return [];
      const reason = `route ${routeKey(route)} will admit nobody, because ${fault.why}`;
      return { subject: spec.annotations.name, reason, remedy: fault.remedy };
    }),
  );
}

export function findLostAuthenticators(service: Service, proposal: Proposal): Objections {
  const guarded = routesOf(service.spec)
    .map(routeKey)
    .filter((key) => !indexRoutes(proposal).has(key))
    .flatMap((key) => proposal.findSpecs(listAuthenticators, key));
  if (guarded.length === 0) return undefined;
  const names = [...new Set(guarded.map(({ annotations }) => annotations.name))];
  return {
    reason: `service ${serviceName(service)} is an authenticator, and without it the gateway admits nobody to ${nameSome(names)}`,
    remedy: "give its route to another authenticator",
  };
}

function listAuthenticators(spec: ServiceSpec): readonly string[] {
  return routesOf(spec).flatMap(({ forwardAuth }) => forwardAuth ?? []);
}

export function findLiftedRestrictions(
  { after, before }: ProposedService,
  proposal: Proposal,
): Objections {
  return before && findLifted(before, routesOf(after), proposal);
}

export function findLiftedByRemoval(service: Service, proposal: Proposal): Objections {
  return findLifted(service, [], proposal);
}

/** A route's requests go to whichever service has it next, or else to one of the service's `remaining` routes. */
function findLifted(service: Service, remaining: readonly Route[], proposal: Proposal): Objections {
  const own = new Map(remaining.map((route) => [routeKey(route), route]));
  const lifted = routesOf(service.spec).flatMap((route) => {
    if (listRestrictions(route).length === 0) return [];
    const key = routeKey(route);
    const next = own.get(key) ?? indexRoutes(proposal).get(key) ?? findShorter(route, own);
    const lost = next === undefined || next.redirect ? [] : listLacking(next, route);
    return lost.length === 0 ? [] : `${key} (${lost.join(", ")})`;
  });
  if (lifted.length === 0) return undefined;
  return {
    reason: `service ${serviceName(service)} loses restrictions, so more clients can reach ${nameSome(lifted)}`,
    remedy: "unless you intend that, add the options to the route again",
  };
}

function findShorter({ host, path }: Route, routes: ReadonlyMap<string, Route>): Route | undefined {
  const segments = path.split("/");
  const paths = segments.map((_, count) => segments.slice(0, segments.length - count).join("/"));
  return [host, wildcardOf(host)].flatMap((it) =>
    paths.flatMap((rest) => routes.get(it + rest) ?? []),
  )[0];
}

export function findBypassedRestrictions({ after, before }: ProposedService): Objections {
  const known = before && listBypasses(before.spec);
  const [open, guarded] =
    listBypasses(after)
      .entries()
      .find(([key]) => !known?.has(key)) ?? [];
  if (open === undefined) return undefined;
  return {
    reason: `with strip-path, route ${open} leads to all paths of the application, and bypasses the restriction of ${guarded}`,
    remedy: `give ${open} the same restriction, or remove strip-path`,
  };
}

/** Maps each route with `strip-path` to a route of the same port that has a restriction that it lacks. */
function listBypasses(spec: ServiceSpec): ReadonlyMap<string, string> {
  const routes = routesOf(spec);
  // One route for each port and set of restrictions bounds the comparisons.
  const kinds = new Map(routes.map((it) => [`${it.port} ${listRestrictions(it)}`, it]));
  const byPort = Map.groupBy(kinds.values(), ({ port }) => port);
  return new Map(
    routes.flatMap((open) => {
      const others = open.stripPath ? byPort.get(open.port) : undefined;
      const guarded = others?.find((it) => listLacking(open, it).length > 0);
      return guarded ? [[routeKey(open), routeKey(guarded)]] : [];
    }),
  );
}

function listRestrictions({ allow, auth, forwardAuth }: Route): readonly string[] {
  return [allow && "allow", auth && "auth", forwardAuth && "forward-auth"].flatMap(
    (it) => it || [],
  );
}

/** Returns the kinds of restriction that only `other` has. */
function listLacking(route: Route, other: Route): readonly string[] {
  return listRestrictions(other).filter((it) => !listRestrictions(route).includes(it));
}
