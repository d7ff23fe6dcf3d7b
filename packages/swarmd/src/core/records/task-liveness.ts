// Whether a task may still be running. The Control API and the orchestrator must agree on this.

import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isGlobal, isTerminal } from "@swarmkit/spec";
import { failsOver } from "@swarmkit/spec/data-model";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import { findRebootWaitMs } from "@swarmkit/spec/local-data-operations";
import { readPolicy, replaceAfterPolicy } from "@swarmkit/spec/policies";
import { isFixed } from "../model/networks/fixed-addresses.ts";
import type { ReadView } from "../store/types.ts";
import { findReplaceAfterMs } from "./slot-data.ts";

/** Whether the task's replacement must wait until the task is known to have stopped, even if its node is down. */
export function mustConfirmStop(view: ReadView, task: Task): boolean {
  return replaceAfterMsOf(view, task) === Number.POSITIVE_INFINITY;
}

/** Whether the task is assumed to have stopped because of its node. */
export function isWrittenOff(view: ReadView, task: Task): boolean {
  const node = view.get("node", task.nodeId);
  if (node === undefined || moveMarkerOf(task) === "abandoned") return true;
  return isNodeLost(node) && !mustConfirmStop(view, task) && !holdsFixedAddress(view, task);
}

export function replaceAfterMsOf(view: ReadView, task: Task): number {
  const service = view.get("service", task.serviceId);
  if (service === undefined) return 0;
  const awaitsReboot = !isGlobal(service.spec) && !failsOver(view, task);
  const node = awaitsReboot ? view.get("node", task.nodeId) : undefined;
  return Math.max(findReplaceAfterMs(view, service, task), findRebootWaitMs(task, node));
}

/** Whether the task may still be running, as far as its replacement is concerned. */
export function mayRun(view: ReadView, task: Task): boolean {
  if (isTerminal(task.status.state)) return false;
  // The task has not been sent to a node yet, even though a global task has a node ID from the start.
  if (compareTaskStates(task.status.state, "ASSIGNED") < 0) return false;
  return !isWrittenOff(view, task);
}

/** Whether the task keeps a fixed address while its node is down, which it does even after its service is removed. */
export function holdsFixedAddress(view: ReadView, task: Task): boolean {
  if (!task.networks.some((it) => isFixed(task, it))) return false;
  if (view.get("node", task.nodeId) === undefined || moveMarkerOf(task) === "abandoned")
    return false;
  const spec = view.get("service", task.serviceId)?.spec ?? {
    annotations: task.serviceAnnotations,
  };
  return readPolicy(replaceAfterPolicy, spec) === Number.POSITIVE_INFINITY;
}
