// Rules about who can reach a route.

import type { Finding, Service, ServiceSpec, UserGrant } from "@swarmkit/proto/types";
import { canReplaceAtomically } from "../deployments/transactions.ts";
import { isGateway, isGatewayTask } from "../gateway/gateway-service.ts";
import { routesOf } from "../gateway/routes.ts";
import { nameSome } from "../parse/name-some.ts";
import { hasPreDeployHook } from "../pods/steps.ts";
import { type Route, routeKey, wildcardOf } from "../policies/routes-type.ts";
import { findFailureAction } from "../releases/update-rules.ts";
import { stackOf } from "../stack/labels.ts";
import { cacheByIdentity, findCluster, type SwarmState } from "../swarm-state.ts";
import { nodeName, serviceName } from "../text/names.ts";
import type { Objections, Proposal, ProposedService } from "./proposal.ts";

/** Unless a route moves in one transaction, it has no owner for a while, and its requests go to the next shorter path of its host, or to a wildcard. */
export function findOpenedRoutes(
  _stack: string,
  { facts, services, specs, state }: Proposal,
): Objections {
  const isAtomic = facts.intent?.isAtomic && canReplaceAtomically(state);
  // A service gets its routes only when its hook has passed, and an automatic rollback takes them away again.
  const mayLackRoutes = ({ action, after, before, isReplaced }: ProposedService): boolean =>
    (action !== "restore" && hasPreDeployHook(after)) ||
    (before !== undefined &&
      !isReplaced &&
      findFailureAction({ spec: after }, findCluster(state)?.spec) === "ROLLBACK");
  const exposed = [...services.values()].filter((service) => !isAtomic || mayLackRoutes(service));
  const present = state
    .find("service", { by: "all" })
    .flatMap((service) =>
      routesOf(service.spec).map((route) => ({ route, owner: serviceName(service) })),
    );
  const all = [...present.map(({ route }) => route), ...specs.flatMap(routesOf)];
  const byKey = Map.groupBy(present, ({ route }) => routeKey(route));
  const byHost = Map.groupBy(all, ({ host }) => host);
  return exposed.flatMap(({ after, isReplaced, name }) =>
    routesOf(after).flatMap((route) => {
      const old = restrictionsOf(route) && byKey.get(routeKey(route))?.[0];
      const shorter = old && (old.owner !== name || isReplaced) && findFallback(old.route, byHost);
      if (!shorter) return [];
      return {
        subject: name,
        reason: `service ${name} takes over the restricted route ${routeKey(route)}: while it moves, route ${routeKey(shorter)} would serve its requests without that restriction`,
        remedy: `first deploy the same options on ${routeKey(shorter)}, and remove them after the move`,
      };
    }),
  );
}

function findFallback(route: Route, byHost: ReadonlyMap<string, Route[]>): Route | undefined {
  const others = byHost.get(route.host)?.filter(({ path }) => path !== route.path) ?? [];
  const wildcards = others.length > 0 ? [] : (byHost.get(wildcardOf(route.host)) ?? []);
  return [...others, ...wildcards].find(
    (other) =>
      `${route.path}/`.startsWith(`${other.path}/`) &&
      routeKey(other) !== routeKey(route) &&
      ![restrictionsOf(other), ""].includes(restrictionsOf(route)) &&
      other.redirect === undefined,
  );
}

function restrictionsOf({ allow = [], auth, forwardAuth }: Route): string {
  return [...allow, auth ?? [], forwardAuth ?? []].flat().join();
}

const findDownProxiesOnce = cacheByIdentity(({ state }: Proposal) => findDownProxies(state));

export function findStaleProxies(
  { after, before }: ProposedService,
  proposal: Proposal,
): Objections {
  return isServed(after) || (before && isServed(before.spec))
    ? findDownProxiesOnce(proposal)
    : undefined;
}

export function findProxiesLeft({ spec }: Service, proposal: Proposal): Objections {
  return isServed(spec) ? findDownProxiesOnce(proposal) : undefined;
}

function isServed(spec: ServiceSpec): boolean {
  return isGateway(spec.annotations) || routesOf(spec).length > 0;
}

/**
 * A proxy outlives its node's swarmd, and serves the routes and passwords that it last received. `isDisabled` means that
 * there are routes but no gateway. A new leader then deletes the tasks that tell where it ran.
 */
export function findDownProxies(
  state: SwarmState,
  isDisabled = false,
): readonly Pick<Finding, "reason" | "remedy">[] {
  const hasProxy = (nodeId: string): boolean =>
    state
      .find("task", { by: "node", nodeId })
      .some((task) => isGatewayTask(task) && task.status.state === "RUNNING");
  const down = state
    .find("node", { by: "all" })
    .filter(({ id, status }) => status.state === "DOWN" && (isDisabled || hasProxy(id)));
  if (down.length === 0) return [];
  const reason = `these nodes are down, but a proxy on them may still serve earlier routes and passwords: ${nameSome(down.map(nodeName))}`;
  return [{ reason, remedy: "if such a host is running, start its swarmd or stop its proxy" }];
}

/** A route with a longer path takes requests away from the service that has the rest of the host. */
export function findForeignRoutes({ routes, stacks }: UserGrant, { state }: Proposal): Objections {
  return routes.flatMap((grant) => {
    const [granted = ""] = grant.split("/");
    const covers = ({ host }: Route): boolean =>
      grant.startsWith("*.")
        ? host.endsWith(grant.slice(1))
        : host === granted || host === wildcardOf(granted);
    const served = state
      .find("service", { by: "all" })
      .filter((service) => !stacks.includes(stackOf(service) ?? ""))
      .flatMap((service) =>
        routesOf(service.spec)
          .filter(covers)
          .map((route) => `${routeKey(route)} (${serviceName(service)})`),
      );
    const reason = `the route grant ${grant} covers a host that is in use outside the granted stacks: ${nameSome(served)}`;
    return served.length === 0 ? [] : { reason };
  });
}
