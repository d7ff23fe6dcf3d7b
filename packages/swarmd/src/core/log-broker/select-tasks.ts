import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, taskName } from "@swarmkit/spec";
import type { ReadView } from "../store/types.ts";
import type { Subscription } from "./subscription.ts";

/**
 * Returns the scheduled tasks that a new subscription selects. If a task requested by ID is unavailable, the
 * subscription records the reason. When following, an unscheduled task is waited for instead.
 */
export function selectTasks(subscription: Subscription, view: ReadView): readonly Task[] {
  const { selector, options } = subscription;
  const hasOutput = ({ status }: Task): boolean =>
    options.follow || compareTaskStates(status.state, "RUNNING") >= 0;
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
