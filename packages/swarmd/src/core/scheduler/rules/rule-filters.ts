// Creates the filters for affinity rules and zone limits.
import type { Service } from "@swarmkit/proto/types";
import {
  type AffinityRule,
  findZoneAttribute,
  findZoneLimit,
  isImageMatched,
} from "@swarmkit/spec/placement";
import type { ReadView } from "../../store/types.ts";
import type { NodeSet } from "../node-set.ts";
import { countActive, type PlaceCounts, type RuleFilter } from "./rule-filter.ts";

export interface RuleWorld {
  readonly view: ReadView;
  readonly nodes: NodeSet;
}

export function toNodeFilter({
  attribute,
  isEqual,
  isSoft,
  matches,
  text,
}: AffinityRule): RuleFilter {
  return {
    reason: "affinity",
    isStatic: true,
    isSoft,
    attribute,
    passes: ({ node }) => matches(attribute(node)) === isEqual,
    diagnose: () => `failing ${text}`,
    add: () => undefined,
  };
}

/** `matchedIds` are the services that the rule is about, which may include `service` itself. */
export function toTaskFilter(
  rule: AffinityRule,
  service: Service,
  matchedIds: ReadonlySet<string>,
  world: RuleWorld,
): RuleFilter {
  const { attribute, isEqual, isSoft, text } = rule;
  const counts = countActive(world.nodes.values(), attribute, matchedIds);
  if (rule.subject === "image" && isEqual) countEarlierTasks(rule, counts, matchedIds, world);
  const isAboutItself = matchedIds.has(service.id);
  return {
    reason: "affinity",
    isStatic: !isAboutItself,
    isSoft,
    attribute,
    passes: ({ node }, replaced) => {
      const leaving = isAboutItself ? replaced : undefined;
      if (attribute(node) === "") return false;
      if (!isEqual) return counts.at(node, leaving) <= 0;
      // The first task of a service that wants to be with itself has nothing to follow.
      const others = counts.total - (leaving ?? []).filter((left) => attribute(left) !== "").length;
      return counts.at(node, leaving) > 0 || (isAboutItself && others <= 0);
    },
    diagnose: ({ node }) =>
      attribute(node) === "" ? `without the label of ${text}` : `failing ${text}`,
    add: (node) => counts.add(node, Number(isAboutItself)),
  };
}

/** Keeps a service away from the tasks of `owner`, whose rule is against it. */
export function toReverseFilter(
  rule: AffinityRule,
  owner: Service,
  { nodes }: RuleWorld,
): RuleFilter {
  const counts = countActive(nodes.values(), rule.attribute, new Set([owner.id]));
  return {
    reason: "affinity",
    isStatic: true,
    isSoft: false,
    attribute: rule.attribute,
    passes: ({ node }) => counts.at(node) === 0,
    diagnose: () => `with ${owner.spec.annotations.name}, which has ${rule.text}`,
    add: () => undefined,
  };
}

/** The limit does not depend on the other zones, so an empty or unavailable zone blocks nothing. */
export function toZoneFilter({ id, spec }: Service, { nodes }: RuleWorld): RuleFilter | undefined {
  const [limit, attribute] = [findZoneLimit(spec), findZoneAttribute(spec)];
  if (attribute === undefined || !Number.isFinite(limit)) return undefined;
  const counts = countActive(nodes.values(), attribute, new Set([id]));
  return {
    reason: "zone-max",
    isStatic: false,
    isSoft: false,
    attribute,
    passes: ({ node }, leaving) => attribute(node) !== "" && counts.at(node, leaving) < limit,
    diagnose: ({ node }) =>
      attribute(node) === ""
        ? `without ${spec.task.placement?.preferences[0]?.spread?.spreadDescriptor}`
        : `in a zone at its limit of ${limit}`,
    add: (node) => counts.add(node),
  };
}

/** A node that has run a task of an image probably still has the image. Nodes do not report their images. */
function countEarlierTasks(
  rule: AffinityRule,
  counts: PlaceCounts,
  matchedIds: ReadonlySet<string>,
  { nodes, view }: RuleWorld,
): void {
  for (const { id, previousSpec } of view.find("service", { by: "all" })) {
    if (!matchedIds.has(id) && !isImageMatched(rule, previousSpec?.task.container?.image)) continue;
    for (const task of view.find("task", { by: "service", serviceId: id })) {
      const hasRun = ["COMPLETE", "FAILED", "SHUTDOWN"].includes(task.status.state);
      const node = hasRun ? nodes.get(task.nodeId)?.node : undefined;
      if (node !== undefined && isImageMatched(rule, task.spec.container?.image)) counts.add(node);
    }
  }
}
