// Finds the instances and tasks that a held update has given the new version.
import type { Service, Task } from "@swarmkit/proto/types";
import { isGlobal, isTaskDirty, isTerminal, isWanted } from "@swarmkit/spec";
import { isHostFailure, judgeFitness } from "@swarmkit/spec/fitness";
import { isAvailable, isInOvertime } from "@swarmkit/spec/health";
import { canaryKey, canaryKeys } from "@swarmkit/spec/in-force";
import type { HoldRecord } from "@swarmkit/spec/releases";
import type { Millis } from "../lib/time.ts";
import { creationTime, statusTime } from "../model/task-time.ts";
import type { ReadView } from "../store/types.ts";

/** Returns the tasks of the new version in the canary instances, in any state, by instance. */
export function findCanaryTasks(
  view: ReadView,
  service: Service,
  hold: HoldRecord,
): ReadonlyMap<string, readonly Task[]> {
  const keys = canaryKeys(hold);
  const byInstance = new Map<string, Task[]>();
  for (const task of view.find("task", { by: "service", serviceId: service.id })) {
    const key = canaryKey(service, task);
    if (!keys.has(key) || task.desiredState === "REMOVE") continue;
    if (isTaskDirty(service, task, view.get("node", task.nodeId))) continue;
    byInstance.set(key, [...(byInstance.get(key) ?? []), task]);
  }
  return byInstance;
}

/**
 * Returns since when all canaries have been healthy, or undefined if one is not or there are none. A global service's
 * canary does not count once its node no longer needs a task.
 */
export function findHealthySince(
  view: ReadView,
  service: Service,
  hold: HoldRecord,
): Millis | undefined {
  let since: Millis | undefined;
  for (const tasks of findCanaryTasks(view, service, hold).values()) {
    const wanted = tasks.filter(isWanted);
    if (wanted.length === 0 && isGlobal(service.spec)) continue;
    const running = wanted.filter(
      ({ nodeId, status }) =>
        isAvailable(status) && judgeFitness(view.get("node", nodeId)).isCounted,
    );
    if (running.length === 0) return undefined;
    since = Math.max(since ?? 0, Math.min(...running.map(statusTime)));
  }
  return since;
}

/** Returns one task for each canary that has exited, failed to start or gone into overtime since the hold's stage began. */
export function findCrashedCanaries(
  view: ReadView,
  service: Service,
  hold: HoldRecord,
): readonly Task[] {
  return [...findCanaryTasks(view, service, hold).values()].flatMap(
    (tasks) => tasks.find((task) => hasCrashed(task, tasks, hold.since)) ?? [],
  );
}

/** A task that had been replaced before it exited was lost with its node, which says nothing about its version. */
function hasCrashed(task: Task, siblings: readonly Task[], since: Millis): boolean {
  const { state } = task.status;
  const endedAt = statusTime(task);
  if (isInOvertime(task.status)) return isWanted(task);
  if (!isTerminal(state) || state === "SHUTDOWN" || state === "ORPHANED" || endedAt < since)
    return false;
  if (isHostFailure(task.status)) return false;
  return !siblings.some(
    (other) => creationTime(other) > creationTime(task) && creationTime(other) < endedAt,
  );
}
