// Finds the host names that a wildcard route must not serve, because they belong to someone else.
import { type Grant, loginRuleRecords, readGrant, userRecords } from "@swarmkit/spec/access";
import {
  isWildcardHost,
  parseHostName,
  routesOf,
  routesPolicy,
  wildcardOf,
} from "@swarmkit/spec/gateway";
import { claimRecords } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import { listClaims } from "../records/claims.ts";
import { changedKey, listRecords } from "../records/records.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";
import type { OwnedRoute } from "./gateway.ts";

/** `routes` are those in effect. Their own hosts are left out, because every proxy knows them. */
export function listReservedHosts(
  view: ReadView,
  routes: readonly OwnedRoute[],
): readonly string[] {
  const wildcards = Map.groupBy(
    routes.filter(({ host }) => isWildcardHost(host)),
    ({ host }) => host,
  );
  if (wildcards.size === 0) return [];
  const stacksByWildcard = new Map(
    [...wildcards].map(([host, all]) => [host, new Set(all.map((it) => stackOf(it.service)))]),
  );
  const grants = listGrants(view);
  const delegated = new Set<string | undefined>(grants.flatMap(({ stacks }) => stacks));
  const owned = [
    ...view
      .find("service", { by: "all" })
      .flatMap(({ spec }) => {
        const text = spec.annotations.labels[routesPolicy.label] ?? "";
        const own = routesOf(spec).map(({ host }) => host);
        // A label that this release cannot parse still names its hosts.
        return own.length > 0 ? own : text.split(",");
      })
      .map((name) => ({ name, stacks: [] })),
    ...listClaims(view, "route").map(({ name, stack }) => ({ name, stacks: [stack] })),
    ...grants.flatMap(({ routes, stacks }) => routes.map((name) => ({ name, stacks }))),
    // Users log in at an authenticator's host. A deployer can name any host there, so its routes reserve none.
    ...routes.flatMap(({ forwardAuth: name, service }) =>
      name === undefined || delegated.has(stackOf(service)) ? [] : { name, stacks: [] },
    ),
  ];
  const reserved = owned.flatMap(({ name, stacks }) => {
    const host = parseHostName(name.trim().split(/[/:\s]/)[0] ?? "");
    if (!host.ok) return [];
    const servers = stacksByWildcard.get(wildcardOf(host.value));
    return servers === undefined || servers.isSubsetOf(new Set(stacks)) ? [] : host.value;
  });
  return [...new Set(reserved).difference(new Set(routes.map(({ host }) => host)))].sort();
}

export function concernsReservedHosts(event: StoreEvent): boolean {
  return (
    changedKey(event, claimRecords)?.startsWith("route/") === true ||
    (changedKey(event, userRecords) ?? changedKey(event, loginRuleRecords)) !== undefined
  );
}

/** Returns the grants of all users and login rules. */
export function listGrants(view: ReadView): readonly Grant[] {
  return [
    ...listRecords(view, userRecords).values(),
    ...listRecords(view, loginRuleRecords).values(),
  ].map(readGrant);
}
