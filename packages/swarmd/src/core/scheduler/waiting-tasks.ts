// The order in which waiting tasks get the room that there is. It follows from the stored tasks alone and not from when
// the scheduler heard of them, so that a plan and a new leader decide as this leader would.
import type { Task } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { creationTime } from "../model/task-time.ts";

export class WaitingTasks {
  #tasks = new Map<string, Task>();
  #highestSlot = 0;
  #isSorted = true;
  #first: Task | undefined;

  get size(): number {
    return this.#tasks.size;
  }

  /** The task with the lowest slot. */
  get first(): Task | undefined {
    this.#first ??= this.#sort().values().next().value;
    return this.#first;
  }

  add(task: Task): void {
    this.#tasks.set(task.id, task);
    this.#isSorted &&= task.slot >= this.#highestSlot;
    this.#highestSlot = Math.max(this.#highestSlot, task.slot);
    if (!this.#isSorted) this.#first = undefined;
  }

  delete(taskId: string): void {
    this.#tasks.delete(taskId);
    if (this.#first?.id === taskId) this.#first = undefined;
  }

  /** By slot. Tasks may be deleted during the iteration. */
  ids(): Iterable<string> {
    return this.#sort().keys();
  }

  #sort(): ReadonlyMap<string, Task> {
    if (!this.#isSorted)
      this.#tasks = new Map([...this.#tasks].sort(([, left], [, right]) => left.slot - right.slot));
    this.#isSorted = true;
    return this.#tasks;
  }
}

/** First come, first served. */
export function compareWaiting(
  { first: left }: WaitingTasks,
  { first: right }: WaitingTasks,
): number {
  if (left === undefined || right === undefined) return 0;
  return (
    creationTime(left) - creationTime(right) ||
    compareText(left.serviceAnnotations.name, right.serviceAnnotations.name) ||
    left.slot - right.slot
  );
}
