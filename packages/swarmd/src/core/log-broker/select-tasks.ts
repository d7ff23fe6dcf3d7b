import type { LogSelector, Task } from "@swarmkit/proto/types";
import { compareTaskStates, taskName } from "@swarmkit/spec";
import { isPod } from "@swarmkit/spec/pods";
import { isOneOff } from "@swarmkit/spec/records";
import { isCronJob, ownerIdOf } from "@swarmkit/spec/releases";
import { listRuns } from "../releases/runs.ts";
import type { ReadView } from "../store/types.ts";
import type { Subscription } from "./subscription.ts";

/** Adds the runs of the selected cron jobs, which have no tasks of their own. */
export function withRuns(selector: LogSelector, view: ReadView): LogSelector {
  const runIds = selector.serviceIds
    .filter((id) => hasSchedule(id, view))
    .flatMap((id) => listRuns(view, id).map(({ serviceId }) => serviceId));
  return { ...selector, serviceIds: [...new Set([...selector.serviceIds, ...runIds])] };
}

/** Whether the task belongs to an existing run of a selected cron job. */
export function isOfSelectedJob(task: Task, { serviceIds }: LogSelector, view: ReadView): boolean {
  const ownerId = ownerIdOf({ annotations: task.serviceAnnotations });
  if (ownerId === undefined || !serviceIds.includes(ownerId)) return false;
  if (isOneOff({ annotations: task.serviceAnnotations })) return false;
  return hasSchedule(ownerId, view) && view.get("service", task.serviceId) !== undefined;
}

function hasSchedule(serviceId: string, view: ReadView): boolean {
  const service = view.get("service", serviceId);
  return service !== undefined && isCronJob(service.spec);
}

/**
 * Returns the scheduled tasks that a new subscription selects. If a task requested by ID is unavailable, the
 * subscription records the reason. When following, an unscheduled task is waited for instead.
 */
export function selectTasks(subscription: Subscription, view: ReadView): readonly Task[] {
  const { selector, options } = subscription;
  // A pod's init containers run while it is starting.
  const hasOutput = ({ spec, status }: Task): boolean =>
    options.follow || compareTaskStates(status.state, isPod(spec) ? "STARTING" : "RUNNING") >= 0;
  const tasks = selector.taskIds.flatMap((taskId) => {
    const task = view.get("task", taskId);
    if (task === undefined) subscription.miss(`task ${taskId} does not exist`);
    else if (task.nodeId === "" && !options.follow) {
      subscription.miss(`task ${taskName(task)} has not been scheduled`);
    }
    return task ?? [];
  });
  for (const serviceId of selector.serviceIds) {
    tasks.push(...view.find("task", { by: "service", serviceId }).filter(hasOutput));
  }
  for (const nodeId of selector.nodeIds) {
    tasks.push(...view.find("task", { by: "node", nodeId }).filter(hasOutput));
  }
  return tasks.filter(({ nodeId }) => nodeId !== "");
}
