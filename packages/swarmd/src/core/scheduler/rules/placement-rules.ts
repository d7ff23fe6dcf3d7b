// Knows the services that have affinity rules or a zone limit, and builds the rules that apply to any service. A swarm
// without such services pays one check of an empty map for each group of tasks.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isOnNode, isWanted } from "@swarmkit/spec";
import { findServiceOf, inForce } from "@swarmkit/spec/in-force";
import {
  type AffinityRule,
  affinityPolicy,
  findHookOwner,
  isMatched,
  zoneMaxPolicy,
} from "@swarmkit/spec/placement";
import { readPolicy } from "@swarmkit/spec/policies";
import type { ReadView } from "../../store/types.ts";
import type { Filter } from "../filter.ts";
import { countActive, type RuleFilter } from "./rule-filter.ts";
import {
  type RuleWorld,
  toNodeFilter,
  toReverseFilter,
  toTaskFilter,
  toZoneFilter,
} from "./rule-filters.ts";

export interface ServiceRules {
  /** Soft ones are in order of importance. */
  readonly filters: readonly RuleFilter[];
  /** The services whose tasks the filters have counted. */
  readonly countedIds: ReadonlySet<string>;
}

export const noRules: ServiceRules = { filters: [], countedIds: new Set() };

export class PlacementRules {
  /** By service ID. Kept with the label, because compiling patterns is slow. */
  readonly #known = new Map<
    string,
    { readonly label: string | undefined; readonly rules: readonly AffinityRule[] }
  >();

  get isEmpty(): boolean {
    return this.#known.size === 0;
  }

  has(serviceId: string): boolean {
    return this.#known.has(serviceId);
  }

  /** Reads the service's rules in force. A service also counts as having rules if only its canaries do. */
  put(id: string, view: ReadView): void {
    const newest = view.get("service", id);
    const service = newest && inForce(view, newest);
    if (newest === undefined || service === undefined || ![newest, service].some(hasRules)) {
      this.#known.delete(id);
      return;
    }
    const label = labelOf(service);
    if (!this.#known.has(id) || this.#known.get(id)?.label !== label)
      this.#known.set(id, { label, rules: readPolicy(affinityPolicy, service.spec) });
  }

  /** A hard rule against a service holds in both directions. With `isConsiderate`, so does a soft one. */
  build(
    task: Pick<Task, "serviceId" | "slot">,
    world: RuleWorld,
    isConsiderate = false,
  ): ServiceRules {
    const { serviceId } = task;
    const service = this.isEmpty ? undefined : findServiceOf(world.view, task);
    if (service === undefined) return noRules;
    this.put(serviceId, world.view);
    const known = this.#known.get(serviceId);
    const rules =
      known?.label === labelOf(service) ? known?.rules : readPolicy(affinityPolicy, service.spec);
    const countedIds = new Set<string>();
    const hookOwner = findHookOwner(service, world.view);
    const own = (rules ?? []).map((rule) => {
      if (rule.subject === "node") return toNodeFilter(rule);
      const matched = world.view
        .find("service", { by: "all" })
        .filter((other) => isMatched(rule, service, other, world.view))
        // The tasks of a hook's own service may be on every node that it could use.
        .filter((other) => rule.isEqual || other.id !== hookOwner?.id);
      for (const { id } of matched) countedIds.add(id);
      const matchedIds = new Set(matched.map(({ id }) => id));
      return toTaskFilter(rule, hookOwner ?? service, matchedIds, world);
    });
    const zone = toZoneFilter(service, world);
    if (zone !== undefined) countedIds.add(serviceId);
    const against = this.#findRulesAbout(service, world.view).filter(
      ({ rule }) => !rule.isEqual && (isConsiderate || !rule.isSoft),
    );
    for (const { owner } of against) countedIds.add(owner.id);
    const reverse = against.map(({ owner, rule }) => toReverseFilter(rule, owner, world));
    return { filters: [...own, ...reverse, ...(zone === undefined ? [] : [zone])], countedIds };
  }

  /** Returns a test for the nodes on which the service's task is the last one that another service has followed there. */
  findAnchors(service: Service, { nodes, view }: RuleWorld): ((node: Node) => boolean) | undefined {
    const followed = this.#findRulesAbout(service, view).filter(({ rule }) => rule.isEqual);
    const counts = followed.map(({ owner, rule }) =>
      [service, owner].map(({ id }) => countActive(nodes.values(), rule.attribute, new Set([id]))),
    );
    if (counts.length === 0) return undefined;
    return (node) =>
      counts.some(([own, followers]) => own?.at(node) === 1 && (followers?.at(node) ?? 0) > 0);
  }

  /** Whether a task of another service has followed the service to the node, or to the node's zone. */
  isFollowedAt(service: Service, node: Node, { nodes, view }: RuleWorld): boolean {
    return this.#findRulesAbout(service, view).some(
      ({ owner, rule }) =>
        rule.isEqual &&
        countActive(nodes.values(), rule.attribute, new Set([owner.id])).at(node) > 0,
    );
  }

  /** A hook obeys its service's rules, but neither attracts nor repels other tasks. */
  #findRulesAbout(
    service: Service,
    view: ReadView,
  ): readonly { readonly owner: Service; readonly rule: AffinityRule }[] {
    return [...this.#known].flatMap(([id, { rules }]) => {
      const owner = id === service.id ? undefined : view.get("service", id);
      if (owner === undefined || findHookOwner(owner, view) !== undefined) return [];
      return rules
        .filter((rule) => isMatched(rule, owner, service, view))
        .map((rule) => ({ owner, rule }));
    });
  }
}

function labelOf({ spec }: Service): string | undefined {
  return spec.annotations.labels[affinityPolicy.label];
}

function hasRules(service: Service): boolean {
  return labelOf(service) !== undefined || zoneMaxPolicy.label in service.spec.annotations.labels;
}

/** Returns the node of each task that this one replaces and that is still meant to run. Interrupted updates leave several. */
export function findLeavingNodes({ id, serviceId, slot }: Task, view: ReadView): readonly Node[] {
  const others = slot === 0 ? [] : view.find("task", { by: "slot", serviceId, slot });
  return others
    .filter((other) => other.id !== id && isWanted(other) && isOnNode(other))
    .flatMap(({ nodeId }) => view.get("node", nodeId) ?? []);
}

/** Returns the hard or the soft filters, for a task that replaces those on `leaving`. */
export function selectFilters(
  { filters }: ServiceRules,
  isSoft: boolean,
  leaving: readonly Node[],
): readonly Filter[] {
  return filters
    .filter((filter) => filter.isSoft === isSoft)
    .map((filter) =>
      leaving.length === 0 ? filter : { ...filter, passes: (node) => filter.passes(node, leaving) },
    );
}
