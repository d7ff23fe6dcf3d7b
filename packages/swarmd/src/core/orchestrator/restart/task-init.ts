import type { Task } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import type { Millis } from "../../lib/time.ts";
import { compareByCreation } from "../../model/task-time.ts";
import type { Batch } from "../../store/types.ts";
import { type Instance, instanceOf } from "../instance.ts";
import { needsRestart } from "../task-health.ts";
import { discardTask } from "../writes.ts";
import { isOfSameRun } from "./restart-history.ts";
import type { RestartSupervisor } from "./restart-supervisor.ts";

export interface TaskInitOptions {
  readonly store: Batch;
  readonly tasks: readonly Task[];
  readonly restarts: RestartSupervisor;
  readonly now: Millis;
}

/**
 * Takes over the previous leader's tasks: discards those whose service is gone, resumes delayed starts, and rebuilds
 * the restart counts. Returns the IDs of tasks that terminated or lost their node and still need a restart.
 */
export function takeOverTasks(options: TaskInitOptions): readonly string[] {
  const { store, restarts, now } = options;
  const toRestart: string[] = [];
  const byService = Map.groupBy(options.tasks, ({ serviceId }) => serviceId);
  for (const [serviceId, tasks] of byService) {
    if (serviceId === "") continue;
    const service = store.get("service", serviceId);
    if (service === undefined) {
      for (const { id } of tasks) store.update((transaction) => discardTask(transaction, id));
      continue;
    }
    for (const task of tasks) {
      if (needsRestart(store, task)) toRestart.push(task.id);
      else if (task.desiredState === "READY") restarts.resumeStart(task, service, now);
    }
    // Use numeric keys where possible, since there may be 100,000 slots.
    const byInstance = Map.groupBy(tasks, ({ slot, nodeId }) =>
      isGlobal(service.spec) ? nodeId : slot,
    );
    for (const history of byInstance.values()) {
      const [first] = history;
      if (first === undefined || history.length === 1) continue;
      countRestarts(restarts, instanceOf(first, service), history);
    }
  }
  return toRestart;
}

/** Among the tasks with the newest task's spec version and job run, each one has replaced the one before it. */
function countRestarts(
  restarts: RestartSupervisor,
  instance: Instance,
  tasks: readonly Task[],
): void {
  const inOrder = tasks.toSorted(compareByCreation);
  const newest = inOrder.at(-1);
  const current = inOrder.filter((task) => newest !== undefined && isOfSameRun(task, newest));
  for (const [index, task] of current.entries()) {
    const replacement = current[index + 1];
    if (replacement) restarts.recordRestart(instance, task, replacement);
  }
}
