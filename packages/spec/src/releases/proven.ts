// Says whether a service's spec is known to work. Only such a spec becomes the previous one when the next is written.

import type { Service, Task } from "@swarmkit/proto/types";
import { fromDuration } from "../duration.ts";
import { isEqual } from "../equal.ts";
import { isAvailable } from "../health.ts";
import { isOfThisRun } from "../liveness.ts";
import { isCronJob } from "../policies/cron-policies.ts";
import { defaultUpdateMonitorMs } from "../service-defaults.ts";
import { isJob } from "../service-mode.ts";
import type { SwarmState } from "../swarm-state.ts";
import { isTaskDirty } from "../task-dirty.ts";
import { toMs } from "../text/time.ts";

/** Whether the current spec is a good rollback target. Always true if there is no previous spec. */
export function hasProvedItself(state: SwarmState, service: Service, nowMs: number): boolean {
  const { id: serviceId, spec, previousSpec, updateStatus } = service;
  // A cron job has no tasks to judge it by, and may not have run since it was changed.
  if (previousSpec === undefined || isCronJob(spec)) return true;
  const update = updateStatus?.state ?? "UNKNOWN";
  if (update !== "UNKNOWN") return update === "COMPLETED" || update === "ROLLBACK_COMPLETED";
  // No update status means that no task needed replacing, or that none has been replaced yet.
  if (isEqual(spec.task, previousSpec.task) && isEqual(spec.endpoint, previousSpec.endpoint)) {
    return true;
  }
  return state
    .find("task", { by: "service", serviceId })
    .some((task) => provesSpec(state, task, service, nowMs));
}

/** Whether the task has the current spec and has either run for the update's monitor period or completed a job. */
function provesSpec(state: SwarmState, task: Task, service: Service, nowMs: number): boolean {
  const { status } = task;
  if (isJob(service.spec)) return status.state === "COMPLETE" && isOfThisRun(task, service);
  const monitor = service.spec.update?.monitor;
  const monitorMs = monitor === undefined ? defaultUpdateMonitorMs : fromDuration(monitor);
  const upMs = nowMs - toMs(status.appliedAt ?? status.timestamp);
  if (!isAvailable(status) || upMs < monitorMs) return false;
  return !isTaskDirty(service, task, state.get("node", task.nodeId));
}
