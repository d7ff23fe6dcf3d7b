import type { Service, Task } from "@swarmkit/proto/types";
import { isAvailable } from "@swarmkit/spec/health";
import { dependenciesOf } from "@swarmkit/spec/stack";
import type { ReadView, StoreEvent } from "../../store/types.ts";

/**
 * Tracks the tasks that are backing off in services with dependencies. They have probably crashed because a dependency
 * was down, so its recovery ends their wait.
 */
export class WaitingDependents {
  /** By task ID, the names of the dependencies. */
  readonly #needs = new Map<string, ReadonlySet<string>>();

  add(taskId: string, { spec }: Service): void {
    const names = new Set(dependenciesOf(spec).keys());
    if (names.size > 0) this.#needs.set(taskId, names);
  }

  delete(taskId: string): void {
    this.#needs.delete(taskId);
  }

  /** Removes and returns the tasks that depend on a service whose first task has just started or recovered. */
  takeRelieved(event: StoreEvent, view: ReadView): readonly string[] {
    if (this.#needs.size === 0 || event.table !== "task" || event.kind !== "update") return [];
    const { object: task, old } = event;
    if (!isRunning(task) || isRunning(old)) return [];
    const { name } = task.serviceAnnotations;
    const taskIds = [...this.#needs].flatMap(([taskId, names]) =>
      names.has(name) ? [taskId] : [],
    );
    if (taskIds.length === 0) return [];
    const wasUp = view
      .find("task", { by: "service", serviceId: task.serviceId })
      .some((other) => isRunning(other) && other.meta.version.index < task.meta.version.index);
    if (wasUp) return [];
    for (const taskId of taskIds) this.#needs.delete(taskId);
    return taskIds;
  }
}

function isRunning({ desiredState, status }: Task): boolean {
  return desiredState === "RUNNING" && isAvailable(status);
}
