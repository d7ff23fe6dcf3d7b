// Assigns as many of a group's tasks as fit. Nodes are compared in this order: suitable for the other users of its
// volumes, without an expired lease, fit, without pressure, with room that a hook need not borrow, not faulty,
// soft affinities as listed, not known to lack the image, zones, fewest members of its cluster, strategy.
// There are no scores, so a lesser criterion never outvotes a greater one.

import type { Task } from "@swarmkit/proto/types";
import { isClusterMember } from "@swarmkit/spec/clusters";
import { isFenced } from "@swarmkit/spec/fencing";
import { findServiceOf } from "@swarmkit/spec/in-force";
import type { Millis } from "../lib/time.ts";
import type { Batch, ReadView } from "../store/types.ts";
import { lenderIdOf } from "./borrow-reservations.ts";
import type { Filter } from "./filter.ts";
import { fitFilter, pressureFilter, resourceFilter } from "./filters.ts";
import type { NodeInfo } from "./node-info.ts";
import { PlacementTree } from "./placement-tree.ts";
import { MemberSpread } from "./rules/member-spread.ts";
import { findExpiredNodeId } from "./slot-history.ts";
import { findStrategy, seedOf } from "./strategy.ts";
import { imageKey } from "./task-failures.ts";
import { failureKey, type Rejection, type TaskGroup } from "./task-group.ts";

export interface GroupPlacement {
  /** Placement stops when the batch is full. */
  readonly view: Batch;
  readonly now: Millis;
  readonly nodes: readonly NodeInfo[];
  /** By node ID, the service's tasks that are about to be replaced. */
  readonly replaced: ReadonlyMap<string, number>;
  /** These outrank all other preferences. */
  readonly preferred: readonly Filter[];
  /** Takes the task out of the group. Returns false if it could not be assigned. `task` is undefined if it is gone. */
  assign(taskId: string, task: Task | undefined, node: NodeInfo): boolean;
}

/** Returns the rejection of every node if tasks remain and the batch is not full. */
export function placeGroup(group: TaskGroup, placement: GroupPlacement): readonly Rejection[] {
  const spread = findSpread(group, placement.view);
  const preferred = listPreferences(group, placement, spread !== undefined);
  for (;;) {
    const granted = grant(preferred, group.filters, placement.nodes, spread);
    const rejected = fill(group, [...group.filters, ...granted], placement, spread);
    if (granted.length === 0 || group.tasks.size === 0 || placement.view.isFull) return rejected;
  }
}

function findSpread({ sample, tasks }: TaskGroup, view: ReadView): MemberSpread | undefined {
  if (!isClusterMember(view.get("service", sample.serviceId))) return undefined;
  const service = findServiceOf(view, sample);
  const slots = [...tasks.ids()].flatMap((id) => view.get("task", id)?.slot ?? []);
  return service && new MemberSpread(view, service, new Set(slots));
}

function listPreferences(
  group: TaskGroup,
  placement: GroupPlacement,
  isSpread: boolean,
): readonly Filter[] {
  const { nodes, now, view, preferred } = placement;
  const { sample, softFilters: soft } = group;
  const key = failureKey(sample);
  // Otherwise the ranking within each zone puts faulty nodes last.
  const avoidsFaulty = isSpread || soft.length > 0 || findStrategy(sample, view) === "random";
  const soundFilter: Filter = {
    reason: "unavailable",
    isStatic: true,
    passes: (node) => !node.isFaulty(key, now),
  };
  const roomFilter = lenderIdOf(sample) === undefined ? undefined : resourceFilter(sample.spec);
  return [
    ...preferred,
    ...avoidExpiredNodes(group, view),
    ...[fitFilter, pressureFilter].filter((filter) => !nodes.every((node) => filter.passes(node))),
    ...(roomFilter === undefined ? [] : [roomFilter]),
    ...(avoidsFaulty ? [soundFilter] : []),
    ...soft,
    ...preferNodesWithImage(group, placement, soundFilter),
  ];
}

function avoidExpiredNodes({ sample, tasks }: TaskGroup, view: ReadView): readonly Filter[] {
  if (!isFenced(sample)) return [];
  const waiting = [...tasks.ids()].flatMap((id) => view.get("task", id) ?? []);
  const nodeIds = new Set(waiting.map((task) => findExpiredNodeId(task, view)));
  return [{ reason: "unavailable", isStatic: true, passes: ({ id }) => !nodeIds.has(id) }];
}

/** Applies only to a service's sole task. Replicas must spread again as soon as the other nodes can get the image. */
function preferNodesWithImage(
  { sample, tasks }: TaskGroup,
  { nodes, now, replaced }: GroupPlacement,
  soundFilter: Filter,
): readonly Filter[] {
  const key = imageKey(sample);
  const lacksImage = (node: NodeInfo): boolean => node.isFaulty(key, now);
  const hasReplica = (node: NodeInfo): boolean =>
    node.activeCountOf(sample.serviceId) > (replaced.get(node.id) ?? 0);
  if (tasks.size > 1 || !nodes.some(lacksImage) || nodes.some(hasReplica)) return [];
  return [{ ...soundFilter, passes: (node) => soundFilter.passes(node) && !lacksImage(node) }];
}

/** Returns the preferred that some suitable node fulfills together, preferring the earlier ones. */
function grant(
  preferred: readonly Filter[],
  filters: readonly Filter[],
  nodes: readonly NodeInfo[],
  spread: MemberSpread | undefined,
): readonly Filter[] {
  if (preferred.length === 0 && spread === undefined) return [];
  let suitable = nodes.filter((node) => filters.every((filter) => filter.passes(node)));
  const granted = preferred.filter((prefer) => {
    const fulfilling = suitable.filter((node) => prefer.passes(node));
    if (fulfilling.length > 0) suitable = fulfilling;
    return fulfilling.length > 0;
  });
  return spread && suitable.length > 0 ? [...granted, spread.preferAmong(suitable)] : granted;
}

/** Assigns tasks until no node passes the filters. Returns the nodes that were rejected. */
function fill(
  group: TaskGroup,
  filters: readonly Filter[],
  placement: GroupPlacement,
  spread: MemberSpread | undefined,
): readonly Rejection[] {
  const { assign, nodes, now, replaced, view } = placement;
  const { rules, sample } = group;
  const key = failureKey(sample);
  const strategy = findStrategy(sample, view);
  const rejected: Rejection[] = [];
  const tree = new PlacementTree({
    nodes,
    strategy,
    countTasks: (node) => node.activeCountOf(sample.serviceId) - (replaced.get(node.id) ?? 0),
    preferences: sample.spec.placement?.preferences ?? [],
    filters,
    isFaulty: (node) => node.isFaulty(key, now),
    onRejected: (node, position) => rejected.push({ node, position }),
  });
  for (const taskId of group.tasks.ids()) {
    if (view.isFull) break;
    const task = view.get("task", taskId);
    const node = tree.next(strategy === "random" && task !== undefined ? seedOf(task) : 0);
    if (node === undefined) break;
    if (!assign(taskId, task, node)) continue;
    for (const filter of rules.filters) filter.add(node.node);
    spread?.add(node.node);
    tree.confirm();
  }
  return rejected;
}
