import type { Service, Task } from "@swarmkit/proto/types";
import { isJob, isOfThisRun, isWanted } from "@swarmkit/spec";
import type { Ending } from "../service-plan.ts";
import { isDone } from "../task-health.ts";

/**
 * Finds a job's obsolete tasks in one slot or on one node. Tasks from earlier runs are removed. Once one task has
 * completed, the others are shut down; this happens when a node that was considered lost later reports completion.
 */
export function planSuperseded(tasks: readonly Task[], service: Service): readonly Ending[] {
  if (!isJob(service.spec)) return [];
  const isOver = tasks.some((task) => isDone(task) && isOfThisRun(task, service));
  return tasks.flatMap((task): readonly Ending[] => {
    if (!isOfThisRun(task, service)) {
      return task.desiredState === "REMOVE" ? [] : [{ tasks: [task], desired: "REMOVE" }];
    }
    const isNeedless = isOver && isWanted(task) && !isDone(task);
    return isNeedless ? [{ tasks: [task], desired: "SHUTDOWN" }] : [];
  });
}
