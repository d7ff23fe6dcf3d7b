import { isWanted } from "@swarmkit/spec";
import { isFenced } from "@swarmkit/spec/fencing";
import { stopMsMax } from "@swarmkit/spec/pods";
import { describeRefusedStop } from "@swarmkit/spec/problems";
import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import { addTo, removeFrom } from "../../lib/keyed.ts";
import type { Millis } from "../../lib/time.ts";
import { holdsLease } from "../../local-data/slot-leases.ts";
import { batchChangesMax } from "../../store/limits.ts";
import type { ReadView } from "../../store/types.ts";
import { findInstanceTasks, type Instance, instanceKey } from "../instance.ts";
import { isStopping, mustConfirmStop } from "../task-health.ts";
import { findSpared, hasStoppedSpared, isPulling } from "./pull-first.ts";

/** A new task waits at least this long for its predecessors to stop (SwarmKit's TaskTimeout). */
const predecessorWaitMsMin = 60_000;
/** Added to a predecessor's stop grace period, for draining its connections and reporting its exit. */
const stopMarginMs = 30_000;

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
  readonly addedAt: Millis;
  /** When a task that pulls first found its predecessors stopping. A drain can stop them at any time during the pull. */
  sparedUntil?: Millis;
}

/**
 * Holds tasks at desired state READY until they can start: the delay has passed, and their predecessors have stopped,
 * lost their node, or timed out. SwarmKit waits for only one predecessor. Here a task waits for all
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
    this.#pending.set(start.taskId, { ...start, key, notBefore, addedAt: now });
    addTo(this.#byInstance, key, start.taskId);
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
    removeFrom(this.#byInstance, pending.key, taskId);
  }

  /** Rechecks the instance's pending starts after one of its tasks or its node has changed. */
  wake(instance: Instance, now: Millis): void {
    for (const taskId of this.#byInstance.get(instanceKey(instance)) ?? []) {
      const pending = this.#pending.get(taskId);
      if (pending !== undefined && pending.notBefore <= now) this.#deadlines.set(taskId, now);
    }
  }

  /** Removes and returns the starts that are due, at most a batch of them. */
  takeReady(view: ReadView, now: Millis): readonly DelayedStart[] {
    const ready: DelayedStart[] = [];
    for (const taskId of this.#deadlines.takeDue(now, batchChangesMax)) {
      const pending = this.#pending.get(taskId);
      if (pending === undefined) continue;
      const task = view.get("task", taskId);
      if (task !== undefined && hasStoppedSpared(view, task, pending.instance))
        pending.sparedUntil ??= now;
      const startAt = pending.notBefore > now ? pending.notBefore : findGiveUpTime(pending, view);
      if (startAt > now) {
        if (Number.isFinite(startAt)) this.#deadlines.set(taskId, startAt);
      } else {
        this.cancel(taskId);
        ready.push(pending);
      }
    }
    return ready;
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }
}

/** Returns when to stop waiting for the predecessors that may still be running. */
function findGiveUpTime(pending: PendingStart, view: ReadView): Millis {
  const task = view.get("task", pending.taskId);
  const spared = task === undefined ? [] : findSpared(view, task, pending.instance);
  if (task !== undefined && spared.length > 0) {
    return isPulling(view, task, spared) ? Number.POSITIVE_INFINITY : pending.addedAt;
  }
  if (!pending.waitsForStop) return pending.addedAt;
  const siblings = findInstanceTasks(view, pending.instance);
  // This also holds back a successor that needs no lease, because the policy has been removed.
  if (siblings.some((other) => !isWanted(other) && isFenced(other) && holdsLease(view, other.id)))
    return Number.POSITIVE_INFINITY;
  const waits = siblings
    .filter((other) => other.id !== pending.taskId && isStopping(view, other))
    .map((other) =>
      mustConfirmStop(view, other) || describeRefusedStop(other)
        ? Number.POSITIVE_INFINITY
        : Math.max(predecessorWaitMsMin, stopMsMax(other) + stopMarginMs),
    );
  return (pending.sparedUntil ?? pending.addedAt) + Math.max(0, ...waits);
}
