// Keeps the pending tasks that already have a node, such as those of global services, and knows which are due for an attempt.
import type { Task } from "@swarmkit/proto/types";
import {
  describeLackedFiles,
  describeMissingCopy,
  placeLaterData,
} from "@swarmkit/spec/data-model";
import { clusterMounts } from "../model/volume-sources.ts";
import type { Batch, ReadView, StoreEvent } from "../store/types.ts";
import type { Turn } from "./canary-rooms.ts";
import { affectsOwnNodes } from "./own-node.ts";

export class PreassignedTasks {
  /** By task ID. */
  readonly #nodeIds = new Map<string, string>();
  /** The tasks that have not been tried since they were added or marked for a retry. */
  readonly #untried = new Set<string>();
  /** The tasks whose data is in doubt. */
  readonly #awaitingData = new Set<string>();

  get size(): number {
    return this.#nodeIds.size;
  }

  get hasUntried(): boolean {
    return this.#untried.size > 0;
  }

  has(taskId: string): boolean {
    return this.#nodeIds.has(taskId);
  }

  add({ id, nodeId }: Task): void {
    this.#nodeIds.set(id, nodeId);
    this.#untried.add(id);
  }

  delete(taskId: string): void {
    this.#nodeIds.delete(taskId);
    this.#untried.delete(taskId);
    this.#awaitingData.delete(taskId);
  }

  observe(event: StoreEvent): void {
    if (this.#awaitingData.size > 0 && affectsOwnNodes(event))
      for (const taskId of this.#awaitingData) this.#untried.add(taskId);
  }

  retryAll(): void {
    for (const taskId of this.#nodeIds.keys()) this.#untried.add(taskId);
  }

  /** Retries the tasks that may be waiting for a cluster volume. */
  retryForVolumes(view: ReadView): void {
    for (const taskId of this.#nodeIds.keys()) {
      const task = view.get("task", taskId);
      if (task !== undefined && clusterMounts(task).length > 0) this.#untried.add(taskId);
    }
  }

  /** Yields the untried tasks and those on the changed nodes, until the batch is full. A yielded task counts as tried. */
  *takeDue(isDue: Turn, changed: ReadonlySet<string>, store: Batch): Generator<Task> {
    for (const [taskId, nodeId] of [...this.#nodeIds]) {
      if (store.isFull) return;
      if (!this.#untried.has(taskId) && !changed.has(nodeId)) continue;
      const task = store.get("task", taskId);
      if (task !== undefined && !isDue(task)) continue;
      this.#untried.delete(taskId);
      if (task !== undefined) yield task;
    }
  }

  /** Returns why the task's data is in doubt. Such a task is retried whenever a record may have settled the doubt. */
  checkData(task: Task, view: ReadView, isPlan: boolean): string | undefined {
    // A plan precedes the user's consent to a split.
    const doubt =
      placeLaterData(view, task)?.doubt ??
      describeMissingCopy(view, task) ??
      (isPlan ? undefined : describeLackedFiles(view, task));
    if (doubt !== undefined) this.#awaitingData.add(task.id);
    return doubt;
  }
}
