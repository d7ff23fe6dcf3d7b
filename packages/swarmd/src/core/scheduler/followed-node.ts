// Keeps a slot on its node when its task is replaced, if other services have followed it there. Their tasks make that
// node the fullest, so spreading would move the replacement away from them.
import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import { formatNoNode } from "@swarmkit/spec/placement";
import type { Millis } from "../lib/time.ts";
import { explainFailures, type Filter, judge } from "./filter.ts";
import { fitFilter, pressureFilter } from "./filters.ts";
import type { NodeInfo } from "./node-info.ts";
import type { NodeDecision } from "./own-node.ts";
import type { PlacementRules } from "./rules/placement-rules.ts";
import type { RuleWorld } from "./rules/rule-filters.ts";
import { findLastPlaced } from "./slot-history.ts";
import { failureKey } from "./task-group.ts";

export interface FollowedNode {
  readonly node: NodeInfo;
  /** The slot's task that is or was there. */
  readonly previous: Task;
}

export function findFollowedNode(
  task: Task,
  rules: PlacementRules,
  world: RuleWorld,
): FollowedNode | undefined {
  const previous = rules.isEmpty ? undefined : findLastPlaced(task, world.view);
  if (previous === undefined) return undefined;
  const node = world.nodes.get(previous.nodeId);
  const service = world.view.get("service", task.serviceId);
  const isFollowed = node && service && rules.isFollowedAt(service, node.node, world);
  return isFollowed ? { node, previous } : undefined;
}

export function chooseFollowedNode(
  task: Task,
  { node, previous }: FollowedNode,
  filters: readonly Filter[],
  now: Millis,
): NodeDecision {
  const isUnsound =
    node.isFaulty(failureKey(task), now) || !fitFilter.passes(node) || !pressureFilter.passes(node);
  if (isUnsound || filters.some((filter) => filter.isStatic && !filter.passes(node)))
    return { kind: "anywhere" };
  const verdict = judge(filters, node);
  if (verdict === undefined) return { kind: "assign", node };
  if (!node.has(previous.id)) return { kind: "anywhere" };
  if (!isWanted(previous)) return { kind: "wait", reason: "" };
  // A reason makes a stop-first update stop the old task. A start-first update keeps it, so the room is never freed.
  return moveMarkerOf(task) === "pull-first"
    ? { kind: "wait", reason: formatNoNode(explainFailures(filters, [verdict])) }
    : { kind: "anywhere" };
}
