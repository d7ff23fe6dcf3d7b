import type { Node, Task } from "@swarmkit/proto/types";
import { isOnNode } from "@swarmkit/spec";
import type { ReadView } from "../../store/types.ts";
import { NodeInfo } from "../node-info.ts";
import { NodeSet } from "../node-set.ts";
import { findLeavingNodes, PlacementRules } from "./placement-rules.ts";
import type { RuleFilter } from "./rule-filter.ts";

/**
 * Returns those of a returning node's `tasks` that can stay without breaking a hard rule. Other tasks may have taken
 * their place in the node's zone.
 */
export function selectWithinRules(
  view: ReadView,
  node: Node,
  tasks: readonly Task[],
): readonly Task[] {
  const rules = new PlacementRules();
  for (const { id } of view.find("service", { by: "all" })) rules.put(id, view);
  if (rules.isEmpty) return tasks;
  const world = { view, nodes: new NodeSet() };
  // Nothing was placed on the node itself while it was down, so only rules about wider places can be broken.
  const isWide = ({ attribute, isSoft }: RuleFilter): boolean =>
    !isSoft && attribute(node) !== node.id;
  const relevant = tasks
    .map((task) => rules.build(task, world))
    .filter(({ filters }) => filters.some(isWide));
  const countedIds = new Set(relevant.flatMap((own) => [...own.countedIds]));
  if (countedIds.size === 0) return tasks;
  for (const other of view.find("node", { by: "all" })) world.nodes.put(other);
  for (const serviceId of countedIds) {
    for (const task of view.find("task", { by: "service", serviceId })) {
      if (isOnNode(task)) world.nodes.putTask(task);
    }
  }
  // Tasks that must be together count on each other.
  for (const task of tasks) world.nodes.putTask({ ...task, desiredState: "RUNNING" });
  const info = new NodeInfo(node);
  return tasks.filter((task) => {
    const leaving = [node, ...findLeavingNodes(task, view)];
    const filters = rules.build(task, world).filters.filter(isWide);
    const mayStay = filters.every((filter) => filter.passes(info, leaving));
    if (!mayStay) world.nodes.deleteTask(task.id);
    return mayStay;
  });
}
