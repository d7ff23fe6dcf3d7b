// The conditions under which a slot can be moved. Each function returns the reason why it cannot.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isWanted, restartCondition } from "@swarmkit/spec";
import { findUnawareManagers, supportsStateful } from "@swarmkit/spec/policies";
import {
  hasStickyVolumes,
  isTemplated,
  isWritableBind,
  localVolumesOf,
  type MoveRecord,
} from "@swarmkit/spec/stateful";
import { hostOf } from "../../model/engine-support.ts";
import { hasEarlierWriter } from "../../store/slot-data.ts";
import type { ReadView } from "../../store/types.ts";
import { awaitsUpdate } from "../held-versions.ts";
import { isNodeLost } from "../task-health.ts";

const noCopyAdvice = "use --no-copy to start the task without its data";

export function copiesVolumes(service: Service, move: MoveRecord): boolean {
  return !move.skipsCopy && localVolumesOf(service.spec.task).length > 0;
}

/** `wanted` are the slot's current tasks. */
export function checkRequest(
  view: ReadView,
  service: Service,
  move: MoveRecord,
  wanted: readonly Task[],
): string | undefined {
  const [task] = wanted;
  if (service.spec.replicated === undefined) return "only a replicated service's tasks can move";
  if (task === undefined) return "the slot has no task";
  if (restartCondition(task) === "NONE") return "its restart condition allows no replacement";
  if (wanted.length > 1 || awaitsUpdate(view, service, task)) {
    return "the task is being replaced; wait for the update to finish, or roll it back";
  }
  if (move.sourceId === "") return "the task has no node yet";
  if (move.sourceId === move.targetId) return "it is already on that node";
  const unaware = findUnawareManagers(view.find("node", { by: "role", role: "MANAGER" }));
  if (unaware.length > 0) {
    // Such a leader would start the held task on incomplete volumes.
    return `these managers do not support moves: ${unaware.join(", ")}; upgrade or demote them`;
  }
  return checkSource(view, service, move) ?? checkSharing(view, service, move, move.sourceId);
}

/** Holds from the request until the new task is released. */
export function checkSource(
  view: ReadView,
  service: Service,
  move: MoveRecord,
): string | undefined {
  if (move.skipsCopy) return undefined;
  const bind = service.spec.task.container?.mounts.find(isWritableBind);
  if (bind !== undefined && hasStickyVolumes(service.spec)) {
    return `bind mount ${bind.source} cannot be copied; copy it yourself and use --no-copy`;
  }
  if (!copiesVolumes(service, move)) return undefined;
  const source = view.get("node", move.sourceId);
  if (source === undefined) return `the node with its volumes was removed; ${noCopyAdvice}`;
  if (isNodeLost(source)) return `${hostOf(source)} has its volumes and is down; ${noCopyAdvice}`;
  if (hasEarlierWriter(view, service, move.slot))
    return "a task of a removed service is still stopping on its volumes";
  return checkAgent(source);
}

export function checkTarget(
  view: ReadView,
  service: Service,
  move: MoveRecord,
  nodeId: string,
): string | undefined {
  const target = view.get("node", nodeId);
  if (target === undefined) return "the target node was removed";
  if (isNodeLost(target)) return `${hostOf(target)} is down`;
  if (target.spec.availability === "DRAIN") return `${hostOf(target)} is drained`;
  if (nodeId === move.sourceId) return "no other node can run the task";
  if (!copiesVolumes(service, move)) return undefined;
  return checkAgent(target) ?? checkSharing(view, service, move, nodeId);
}

function checkAgent(node: Node): string | undefined {
  if (supportsStateful(node)) return undefined;
  return `${hostOf(node)} cannot copy volumes; it must run a current version of swarmd`;
}

/** A volume that another task uses can be neither frozen on the source nor replaced on the target. */
function checkSharing(
  view: ReadView,
  service: Service,
  move: MoveRecord,
  nodeId: string,
): string | undefined {
  if (!copiesVolumes(service, move)) return undefined;
  // The nodes check the actual names of templated volumes.
  const names = localVolumesOf(service.spec.task).filter((name) => !isTemplated(name));
  for (const other of view.find("task", { by: "node", nodeId }).filter(isWanted)) {
    if (other.serviceId === service.id && other.slot === move.slot) continue;
    const shared = localVolumesOf(other.spec).find((name) => names.includes(name));
    if (shared === undefined) continue;
    const node = view.get("node", nodeId);
    const user = `${other.serviceAnnotations.name}.${other.slot}`;
    return `${user} also writes to volume ${shared} on ${node ? hostOf(node) : nodeId}; stop that task first`;
  }
  return undefined;
}
