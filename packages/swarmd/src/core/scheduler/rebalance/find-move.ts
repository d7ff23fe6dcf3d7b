// Finds the move that improves a service's placement most. A task moves only if the scheduler's comparison ranks another
// node strictly above the task's own, with the task itself left out. Every move therefore lowers the number of broken
// rules or a sum of squared task counts, so a rebalance ends, and a second one finds nothing to do.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isClusterMember } from "@swarmkit/spec/clusters";
import type { Millis } from "../../lib/time.ts";
import { fixedAttachmentsOf } from "../../model/networks/fixed-addresses.ts";
import { listZones } from "../../model/spread-labels.ts";
import type { ReadView } from "../../store/types.ts";
import type { Filter } from "../filter.ts";
import { fitFilter, pressureFilter } from "../filters.ts";
import type { NodeInfo } from "../node-info.ts";
import type { NodeSet } from "../node-set.ts";
import { MemberSpread } from "../rules/member-spread.ts";
import type { PlacementRules } from "../rules/placement-rules.ts";
import { type Cost, compareCosts, countActive, type RuleFilter } from "../rules/rule-filter.ts";
import { findStrategy } from "../strategy.ts";
import { groupKey } from "../task-group.ts";

/** The scheduler's knowledge. */
export interface Placement {
  readonly nodes: NodeSet;
  readonly rules: PlacementRules;
  filtersFor(task: Task): readonly Filter[];
}

export interface MoveSearch {
  readonly view: ReadView;
  readonly now: Millis;
  readonly service: Service;
  /** The tasks that may move. */
  readonly tasks: readonly Task[];
  /** Whether a move that only evens out the nodes' total task counts is wanted. */
  readonly evensTotals: boolean;
  readonly mayReceive: (node: NodeInfo) => boolean;
}

export interface Move {
  readonly task: Task;
  readonly target: NodeInfo;
  /** Whether a rule counts this service's tasks, so that the move changes what other moves may do. */
  readonly hasRules: boolean;
}

export function findMove(search: MoveSearch, placement: Placement): Move | undefined {
  const { service, tasks, view } = search;
  const { nodes, rules } = placement;
  const { filters } = rules.build({ serviceId: service.id, slot: 1 }, { view, nodes }, true);
  const isAnchor = rules.findAnchors(service, { view, nodes });
  const spread = isClusterMember(service) ? new MemberSpread(view, service) : undefined;
  const targets = findTargets(search, placement, filters, spread);
  const costOf = toCostFunction(search, nodes, filters, spread);
  let best: { readonly task: Task; readonly target: NodeInfo; readonly from: Cost } | undefined;
  // The highest slot of each node stands for all of the service's tasks there.
  for (const [nodeId, task] of new Map(tasks.map((one) => [one.nodeId, one]))) {
    const source = nodes.get(nodeId);
    if (source === undefined || isAnchor?.(source.node) === true) continue;
    const from = costOf(source, source.node);
    if (best !== undefined && compareCosts(from, best.from) <= 0) continue;
    // Only a broken hard rule justifies putting a cluster's members closer together.
    const [to] = targets
      .filter((target) => target !== source)
      .filter((target) => from[0] !== 0 || !spread?.isCrowdedBy(source.node, target.node))
      .map((target) => ({ target, cost: costOf(target, source.node) }))
      .filter(({ cost }) => cost[0] === 0 && compareCosts(cost, from) < 0)
      .sort(
        (left, right) =>
          compareCosts(left.cost, right.cost) || compareLoad(left.target, right.target, service),
      );
    if (to !== undefined) best = { task, target: to.target, from };
  }
  return (
    best && {
      task: best.task,
      target: best.target,
      hasRules: filters.length > 0 || isAnchor !== undefined || spread !== undefined,
    }
  );
}

/** Counts the tasks whose nodes break a hard rule. */
export function countMisplaced(
  { service, tasks, view }: Pick<MoveSearch, "service" | "tasks" | "view">,
  { nodes, rules }: Placement,
): number {
  const hard = rules
    .build({ serviceId: service.id, slot: 1 }, { view, nodes })
    .filters.filter(({ isSoft }) => !isSoft);
  return tasks.filter(({ nodeId }) => {
    const info = nodes.get(nodeId);
    return info !== undefined && hard.some((filter) => !filter.passes(info, [info.node]));
  }).length;
}

/** The first element counts broken hard rules. */
function toCostFunction(
  { evensTotals, service, view }: MoveSearch,
  nodes: NodeSet,
  filters: readonly RuleFilter[],
  spread: MemberSpread | undefined,
): (node: NodeInfo, source: Node) => Cost {
  const { id, spec } = service;
  const hard = filters.filter(({ isSoft }) => !isSoft);
  const soft = filters.filter(({ isSoft }) => isSoft);
  const zones = (spread ? [] : listZones(service)).map((zoneOf) =>
    countActive(nodes.values(), zoneOf, new Set([id])),
  );
  const isSpread = findStrategy({ serviceId: id, slot: 1, spec: spec.task }, view) === "spread";
  // Moving such a task is an outage, which only a broken hard rule justifies. A member is not moved just for load.
  const stopsFirst = spec.update?.order !== "START_FIRST" || fixedAttachmentsOf(spec).length > 0;
  const isSingle = spec.replicated?.replicas === 1 && stopsFirst;
  return (info, source) => {
    const leaving = [source];
    const broken = hard.filter((filter) => !filter.passes(info, leaving)).length;
    if (isSingle && spread === undefined) return [broken];
    const own = Number(info.id === source.id);
    return [
      broken,
      ...soft.map((filter) => Number(!filter.passes(info, leaving))),
      ...zones.map((counts) => counts.at(info.node, leaving)),
      ...(spread?.costOf(info.node, leaving) ?? []),
      ...(isSpread && !isSingle
        ? [info.activeCountOf(id) - own, evensTotals ? info.activeCount - own : 0]
        : []),
    ];
  };
}

/** Of the nodes that zones and rules cannot tell apart, only the two least loaded matter. One may be the source. */
function findTargets(
  { mayReceive, now, service, tasks }: MoveSearch,
  placement: Placement,
  rules: readonly RuleFilter[],
  spread: MemberSpread | undefined,
): readonly NodeInfo[] {
  const sample = tasks.at(-1);
  if (sample === undefined) return [];
  // A task keeps its old placement if an update changed only that and its node still qualifies.
  const filters = [
    ...placement.filtersFor({ ...sample, spec: service.spec.task }),
    fitFilter,
    pressureFilter,
  ];
  const zoneOf = listZones(service).at(-1);
  const suitable = [...placement.nodes.values()].filter(
    (node) =>
      mayReceive(node) &&
      !node.isFaulty(groupKey(sample), now) &&
      filters.every((filter) => filter.passes(node)),
  );
  const classOf = (info: NodeInfo): string => {
    const places = rules
      .map(({ attribute }) => attribute(info.node))
      .map((place) => (place === info.id ? "" : place));
    const verdicts = rules.map((rule) => rule.passes(info));
    return JSON.stringify([zoneOf?.(info.node), places, verdicts, spread?.costOf(info.node)]);
  };
  const classes =
    zoneOf === undefined && rules.length === 0 && spread === undefined
      ? [suitable]
      : [...Map.groupBy(suitable, classOf).values()];
  return classes.flatMap((members) =>
    members.sort((left, right) => compareLoad(left, right, service)).slice(0, 2),
  );
}

function compareLoad(left: NodeInfo, right: NodeInfo, { id }: Service): number {
  return (
    left.activeCountOf(id) - right.activeCountOf(id) ||
    left.activeCount - right.activeCount ||
    (left.id < right.id ? -1 : 1)
  );
}
