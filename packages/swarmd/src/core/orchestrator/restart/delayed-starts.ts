import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import type { Millis } from "../../lib/time.ts";
import type { ReadView } from "../../store/types.ts";
import { findInstanceTasks, type Instance, instanceKey } from "../instance.ts";
import { isStopping } from "../task-health.ts";

/** Maximum time that a new task waits for its predecessors to stop (SwarmKit's TaskTimeout). */
const predecessorWaitMsMax = 60_000;

export interface DelayedStart {
  readonly taskId: string;
  readonly instance: Instance;
  /** The minimum delay before the task is started. */
  readonly delayMs: Millis;
  /** Whether the instance's stopping tasks must have stopped first. */
  readonly waitsForStop: boolean;
}

interface PendingStart extends DelayedStart {
  readonly key: string;
  readonly notBefore: Millis;
  /** When to stop waiting for predecessors. Measured from the start of the delay. */
  readonly giveUpAt: Millis;
}

/**
 * Holds tasks at desired state READY until they can start: the delay has passed, and their predecessors have stopped,
 * lost their node, or timed out after a minute. SwarmKit waits for only one predecessor. Here a task waits for all
 * stopping tasks of its instance, so that back-to-back updates do not overlap with tasks that the first update has not
 * stopped yet.
 */
export class DelayedStarts {
  readonly #pending = new Map<string, PendingStart>();
  readonly #byInstance = new Map<string, Set<string>>();
  readonly #deadlines = new DeadlineQueue();

  /** Queues a start, replacing any earlier one for the same task. */
  add(start: DelayedStart, now: Millis): void {
    this.cancel(start.taskId);
    const key = instanceKey(start.instance);
    const notBefore = now + start.delayMs;
    const giveUpAt = now + predecessorWaitMsMax;
    this.#pending.set(start.taskId, { ...start, key, notBefore, giveUpAt });
    const siblings = this.#byInstance.get(key);
    if (siblings === undefined) this.#byInstance.set(key, new Set([start.taskId]));
    else siblings.add(start.taskId);
    this.#deadlines.set(start.taskId, notBefore);
  }

  get isEmpty(): boolean {
    return this.#pending.size === 0;
  }

  has(taskId: string): boolean {
    return this.#pending.has(taskId);
  }

  cancel(taskId: string): void {
    const pending = this.#pending.get(taskId);
    if (pending === undefined) return;
    this.#pending.delete(taskId);
    this.#deadlines.delete(taskId);
    const siblings = this.#byInstance.get(pending.key);
    siblings?.delete(taskId);
    if (siblings?.size === 0) this.#byInstance.delete(pending.key);
  }

  /** Rechecks the instance's pending starts after one of its tasks or its node has changed. */
  wake(instance: Instance, now: Millis): void {
    for (const taskId of this.#byInstance.get(instanceKey(instance)) ?? []) {
      const pending = this.#pending.get(taskId);
      if (pending !== undefined && pending.notBefore <= now) this.#deadlines.set(taskId, now);
    }
  }

  /** Removes and returns the tasks that are ready to start. */
  takeReady(view: ReadView, now: Millis): readonly string[] {
    const ready: string[] = [];
    for (const taskId of this.#deadlines.takeDue(now)) {
      const pending = this.#pending.get(taskId);
      if (pending === undefined) continue;
      if (pending.notBefore > now) {
        this.#deadlines.set(taskId, pending.notBefore);
      } else if (isHeldUp(pending, view, now)) {
        this.#deadlines.set(taskId, pending.giveUpAt);
      } else {
        this.cancel(taskId);
        ready.push(taskId);
      }
    }
    return ready;
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }
}

function isHeldUp(pending: PendingStart, view: ReadView, now: Millis): boolean {
  if (!pending.waitsForStop || now >= pending.giveUpAt) return false;
  return findInstanceTasks(view, pending.instance).some(
    (task) => task.id !== pending.taskId && isStopping(view, task),
  );
}
