import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isTaskDirty, isTerminal, isWanted } from "@swarmkit/spec";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { formatRelease } from "../../format/images.ts";
import { nodeName } from "../../format/names.ts";
import { toMs } from "../../format/time.ts";
import type { TaskPhase, TaskSummary } from "./summaries.ts";

interface Facts {
  readonly service: Service | undefined;
  readonly node: Node | undefined;
  readonly isFailing: boolean;
}

export function toTaskRow(task: Task, { service, node, isFailing }: Facts): TaskSummary {
  const phase = phaseOf(task);
  const { desiredState, id, nodeId, serviceId, slot, spec, status } = task;
  return {
    id,
    name: nameTask(task, node),
    serviceId,
    nodeId,
    slot,
    image: formatRelease(spec.container?.image ?? ""),
    state: status.state,
    desiredState,
    phase: isFailing && phase !== "pending" ? "failing" : phase,
    isActive: isActive(task),
    // The leader changes the spec of a finished run, which is not an update.
    isOutdated:
      service !== undefined &&
      ownerIdOf(service.spec) === undefined &&
      isTaskDirty(service, task, node),
    error: status.err,
    changedAt: Math.floor(toMs(status.timestamp)),
  };
}

/** A task without a slot is named after its node. */
export function nameTask({ serviceAnnotations, slot }: Task, node: Node | undefined): string {
  return `${serviceAnnotations.name}.${slot === 0 && node !== undefined ? nodeName(node) : slot}`;
}

export function isActive(task: Task): boolean {
  return isWanted(task) && !isTerminal(task.status.state);
}

export function phaseOf(task: Task): TaskPhase {
  const { state } = task.status;
  if (state === "FAILED" || state === "REJECTED") return "failed";
  if (state === "COMPLETE") return "completed";
  if (isTerminal(state)) return "stopped";
  if (!isWanted(task)) return "stopping";
  if (state === "RUNNING") return "running";
  return state === "NEW" || state === "PENDING" ? "pending" : "starting";
}
