// Decides whether a node is eligible for a global service's task.

import type { Node, Service } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { isEqual } from "../lib/equal.ts";
import { isPendingNode } from "../model/pending-node.ts";
import type { ReadView } from "../store/types.ts";
import { availabilityFor } from "./availability.ts";
import type { Instance } from "./instance.ts";
import { isNodeLost } from "./task-health.ts";

/** A `paused` node keeps its existing task but gets no new one. On a drained node, the mover stops that task. */
export type Eligibility = "eligible" | "paused" | "ineligible";

export function judgeNode(service: Service, node: Node | undefined): Eligibility {
  if (node === undefined || isNodeLost(node)) return "ineligible";
  // Exclude pending nodes. A task there could not start, and would block the service's updates.
  if (isPendingNode(node) || !meetsConstraints(service.spec.task, node)) return "ineligible";
  if (judgeFitness(node).isDisabled) return "paused";
  return availabilityFor(node, service.spec.annotations) === "ACTIVE" ? "eligible" : "paused";
}

/** Whether the instance can get a new task. An ineligible node gets its task once it becomes eligible again. */
export function isOpen(view: ReadView, service: Service, instance: Instance): boolean {
  if (instance.nodeId === "") return true;
  const node = view.get("node", instance.nodeId);
  return judgeNode(findVersionFor(view, service, instance), node) === "eligible";
}

/** Whether a node update may affect task placement. Most node updates concern only the session. */
export function isRelevantChange(before: Node, after: Node): boolean {
  return !(
    before.role === after.role &&
    before.status.addr === after.status.addr &&
    isEqual(before.spec, after.spec) &&
    isEqual(before.description, after.description)
  );
}
