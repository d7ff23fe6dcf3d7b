// Finds the services that a deployment must write in one transaction, so that no service, port or route is missing
// between two of its requests.

import type { StackService } from "@swarmkit/spec/compose";
import { nameOf } from "../present.ts";
import { claimKeys, heldKeys } from "./claims.ts";
import type { ServiceChange } from "./list-changes.ts";
import { sortByDependencies } from "./service-order.ts";

/** From a service's name to those that must not be written after it. */
type Edges = ReadonlyMap<string, readonly string[]>;

/** Links the successors of a removed service, and each service that gives up a port or route with the one that takes it. */
export function findHandoverLinks(
  changes: readonly ServiceChange[],
): readonly (readonly [giver: ServiceChange, taker: string])[] {
  const takers = Map.groupBy(
    changes
      .filter(({ kind }) => kind !== "release")
      .flatMap((change) => keysAfter(change).map((key) => ({ key, name: change.wanted.name }))),
    ({ key }) => key,
  );
  const firsts = new Map<string, ServiceChange>();
  return changes.flatMap((change) => {
    if (change.kind === "create") return [];
    const first = firsts.get(change.service.id);
    if (first === undefined || (change.kind === "remove" && first.kind !== "remove"))
      firsts.set(change.service.id, change);
    if (first !== undefined)
      return first.kind === "remove" ? [[first, change.wanted.name] as const] : [];
    const kept = new Set(keysAfter(change));
    const given = heldKeys(change.service).filter((key) => !kept.has(key));
    return given.flatMap((key) => takers.get(key) ?? []).map(({ name }) => [change, name] as const);
  });
}

function keysAfter(change: ServiceChange): readonly string[] {
  if (change.kind === "remove") return [];
  return claimKeys(change.kind === "resume" ? change.service.spec : change.spec);
}

/**
 * Returns the groups, each after its dependencies. A group has the linked services, and those that would have to be
 * written between them. `services` are in dependency order.
 */
export function groupServices(
  services: readonly StackService[],
  changes: readonly ServiceChange[],
): readonly (readonly StackService[])[] {
  const edges = new Map(services.map(({ name, dependencies }) => [name, [...dependencies.keys()]]));
  const links = findHandoverLinks(changes);
  for (const [giver, taker] of links) {
    edges.get(giver.wanted.name)?.push(taker);
    edges.get(taker)?.push(giver.wanted.name);
    if (giver.kind === "release") edges.get(nameOf(giver.service))?.push(taker);
  }
  const reversed = new Map(services.map(({ name }): [string, string[]] => [name, []]));
  for (const [name, others] of edges) for (const other of others) reversed.get(other)?.push(name);
  const groupNames = new Map<string, string>();
  for (const [, taker] of links) {
    if (groupNames.has(taker)) continue;
    const earlier = findReachable(edges, taker);
    for (const name of findReachable(reversed, taker))
      if (earlier.has(name)) groupNames.set(name, taker);
  }
  const groupOf = (name: string): string => groupNames.get(name) ?? name;
  const groups = [...Map.groupBy(services, ({ name }) => groupOf(name))].map(([name, members]) => {
    const needed = members.flatMap((member) => edges.get(member.name) ?? []);
    return { name, members, dependencies: Map.groupBy(needed, groupOf) };
  });
  return sortByDependencies(groups).map(({ members }) => members);
}

function findReachable(edges: Edges, start: string): ReadonlySet<string> {
  const found = new Set([start]);
  for (const name of found) for (const other of edges.get(name) ?? []) found.add(other);
  return found;
}
