// Decides whether a task must run on, or should prefer, one particular node: the target of its move, or the node that
// has its slot's local volumes.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted } from "@swarmkit/spec";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { moveVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import {
  formatAwaitedNode,
  hasStickyVolumes,
  isStateful,
  lostNodeObstacles,
  moveMarkerOf,
} from "@swarmkit/spec/stateful";
import { hostOf } from "../model/engine-support.ts";
import { findDataNode, hasEarlierWriter } from "../store/slot-data.ts";
import type { ReadView } from "../store/types.ts";
import { explainFailures, type Filter, judge } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";
import type { NodeSet } from "./node-set.ts";
import { findSharedNode } from "./shared-place.ts";

export type HomeDecision =
  | { readonly kind: "assign"; readonly node: NodeInfo }
  /** The reason is empty while the task only waits for its predecessor to stop. */
  | { readonly kind: "wait"; readonly reason: string }
  | { readonly kind: "anywhere" };

interface Home {
  readonly nodeId: string;
  readonly hasData: boolean;
  readonly isRequired: boolean;
}

/** Whether `chooseHome` could ever return anything but `anywhere` for the task, given the service's current spec. */
export function mayHaveHome(task: Task, view: ReadView): boolean {
  const service = view.get("service", task.serviceId);
  if (service === undefined) return false;
  return (
    isStateful(service.spec) ||
    moveMarkerOf(task) === "planned" ||
    findSharedNode(task, view) !== undefined
  );
}

export function chooseHome(
  task: Task,
  view: ReadView,
  nodes: Pick<NodeSet, "get">,
  filters: readonly Filter[],
): HomeDecision {
  const service = view.get("service", task.serviceId);
  const home = service && findHome(task, service, view);
  if (home === undefined) return { kind: "anywhere" };
  const node = nodes.get(home.nodeId);
  const wait = (obstacle: string): HomeDecision => {
    const name = node === undefined ? home.nodeId : hostOf(node.node);
    return { kind: "wait", reason: formatAwaitedNode(name, home.hasData, obstacle) };
  };
  if (node === undefined)
    return home.isRequired ? wait(lostNodeObstacles.removed) : { kind: "anywhere" };
  const verdict = judge(filters, node);
  if (verdict === undefined) {
    const isInUse =
      service !== undefined && home.hasData && hasEarlierWriter(view, service, task.slot);
    return isInUse
      ? wait("a task of a removed service is still stopping")
      : { kind: "assign", node };
  }
  const obstacle = describeUnavailable(node.node) ?? explainFailures(filters, [verdict]);
  // The predecessor may hold the ports or resources that this task needs.
  const isFull = filters[verdict.position]?.isStatic === false;
  const predecessor = isFull ? findPredecessor(task, view) : undefined;
  if (predecessor?.nodeId === node.id) {
    return isWanted(predecessor) ? wait(obstacle) : { kind: "wait", reason: "" };
  }
  return home.isRequired || mayReturn(node.node) ? wait(obstacle) : { kind: "anywhere" };
}

/** Returns the node that has the task's data, unless a move brings the data along. */
export function findLeftData(task: Task, view: ReadView): string | undefined {
  const service = view.get("service", task.serviceId);
  if (service === undefined || moveMarkerOf(task) === "planned") return undefined;
  return findDataNode(view, service, task.slot);
}

function findHome(task: Task, service: Service, view: ReadView): Home | undefined {
  if (moveMarkerOf(task) === "planned") {
    const nodeId = readLabel(task.annotations.labels, taskMarkers.moveTarget);
    return nodeId === undefined ? undefined : { nodeId, hasData: false, isRequired: true };
  }
  if (!isStateful(service.spec)) {
    const nodeId = findSharedNode(task, view);
    return nodeId === undefined ? undefined : { nodeId, hasData: false, isRequired: false };
  }
  // A first task may have started and written data without having reported that yet.
  const nodeId = findDataNode(view, service, task.slot) ?? findPredecessor(task, view)?.nodeId;
  if (nodeId === undefined) return undefined;
  return { nodeId, hasData: true, isRequired: hasStickyVolumes(service.spec) };
}

/** Returns another task of the slot that is on a node and has not terminated. */
function findPredecessor({ id, serviceId, slot }: Task, view: ReadView): Task | undefined {
  return view.find("task", { by: "slot", serviceId, slot }).find((other) => {
    const { state } = other.status;
    const isOnNode = compareTaskStates(state, "ASSIGNED") >= 0 && !isTerminal(state);
    const marker = moveMarkerOf(other);
    const hasNoData = marker === "abandoned" || other.desiredState === "READY";
    return other.id !== id && isOnNode && !hasNoData;
  });
}

/**
 * Whether it is worth waiting for the node's data. After a leader change every node is briefly UNKNOWN, and a drain
 * that moves volumes brings the data to the task.
 */
function mayReturn({ spec, status }: Node): boolean {
  if (status.state === "DOWN") return false;
  if (spec.availability === "DRAIN") return readPolicy(moveVolumesPolicy, spec);
  return status.state !== "READY";
}

function describeUnavailable({ spec, status }: Node): string | undefined {
  if (status.state === "DOWN") return lostNodeObstacles.down;
  if (spec.availability === "ACTIVE")
    return status.state === "READY" ? undefined : "it is reconnecting";
  return spec.availability === "DRAIN" ? "it is drained" : "it is paused";
}
