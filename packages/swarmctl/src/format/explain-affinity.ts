// Finds the running tasks whose nodes no longer satisfy a hard affinity rule. Rules apply only when a task is placed, so
// the managers neither move nor mark such a task.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isCurrent, isTerminal } from "@swarmkit/spec";
import {
  type AffinityRule,
  affinityPolicy,
  isImageMatched,
  isMatched,
} from "@swarmkit/spec/placement";
import { readPolicy } from "@swarmkit/spec/policies";
import type { Reason } from "@swarmkit/spec/problems";
import { nodeName } from "./names.ts";

export interface AffinityFacts {
  readonly services: readonly Service[];
  readonly nodes: readonly Node[];
  /** The tasks of the services that `listRelevantIds` returns. */
  readonly tasks: readonly Task[];
}

export function listHardRules({ spec }: Service): readonly AffinityRule[] {
  return readPolicy(affinityPolicy, spec).filter(({ isSoft }) => !isSoft);
}

/** Returns the service and those whose tasks its rules may count. */
export function listRelevantIds(service: Service, services: readonly Service[]): readonly string[] {
  const ids = listHardRules(service).flatMap((rule) => {
    const hadImage = ({ previousSpec }: Service): boolean =>
      rule.subject === "image" && isImageMatched(rule, previousSpec?.task.container?.image);
    return [
      ...findMatchedIds(rule, service, services),
      ...services.filter(hadImage).map(({ id }) => id),
    ];
  });
  return [...new Set([service.id, ...ids])];
}

/** By task ID. Tasks on the same node have the same reason. */
export function explainBrokenRules(
  service: Service,
  facts: AffinityFacts,
): ReadonlyMap<string, Reason> {
  const nodes = new Map(facts.nodes.map((node) => [node.id, node]));
  const checks = listHardRules(service).map((rule) => ({
    text: rule.text,
    holds: toCheck(rule, service, facts, nodes),
  }));
  const remedy = `run 'swarmctl service rebalance ${service.spec.annotations.name}' to move the tasks that break a rule`;
  const reasons = new Map<string, Reason>();
  for (const task of facts.tasks) {
    const node = nodes.get(task.nodeId);
    if (task.serviceId !== service.id || node === undefined) continue;
    if (!isCurrent(task) || task.status.state !== "RUNNING") continue;
    const broken = checks.filter(({ holds }) => !holds(task, node)).map(({ text }) => text);
    if (broken.length === 0) continue;
    const why = `node ${nodeName(node)} does not satisfy the affinity ${broken.join(" and ")}`;
    reasons.set(task.id, { why, remedy });
  }
  return reasons;
}

/** Follows the scheduler's filters. A task is not compared with the other tasks of its slot. */
function toCheck(
  rule: AffinityRule,
  service: Service,
  { services, tasks }: AffinityFacts,
  nodes: ReadonlyMap<string, Node>,
): (task: Task, node: Node) => boolean {
  const { attribute, isEqual, matches, subject } = rule;
  if (subject === "node") return (_, node) => matches(attribute(node)) === isEqual;
  const matchedIds = new Set(findMatchedIds(rule, service, services));
  // A node keeps the image of a task that has exited.
  const isMatch = (task: Task): boolean =>
    (matchedIds.has(task.serviceId) && isCurrent(task) && !isTerminal(task.status.state)) ||
    (subject === "image" && isEqual && isImageMatched(rule, task.spec.container?.image));
  const placed = tasks.filter(
    (task) => nodes.has(task.nodeId) && task.status.state !== "PENDING" && isMatch(task),
  );
  const byPlace = Map.groupBy(placed, ({ nodeId }) => {
    const node = nodes.get(nodeId);
    return node && attribute(node);
  });
  return ({ serviceId, slot }, node) => {
    const isOther = (other: Task): boolean => other.serviceId !== serviceId || other.slot !== slot;
    if (attribute(node) === "") return false;
    const hasCompany = byPlace.get(attribute(node))?.some(isOther) ?? false;
    if (!isEqual) return !hasCompany;
    return hasCompany || (matchedIds.has(serviceId) && !placed.some(isOther));
  };
}

function findMatchedIds(
  rule: AffinityRule,
  service: Service,
  services: readonly Service[],
): readonly string[] {
  const byId = new Map(services.map((one) => [one.id, one]));
  const lookup = { get: (_: "service", id: string) => byId.get(id) };
  return services.filter((other) => isMatched(rule, service, other, lookup)).map(({ id }) => id);
}
