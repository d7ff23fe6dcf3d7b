import type { Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";
import type { Commit, StoreEvent } from "../store/types.ts";
import { batchWaitMsMax, batchWaitMsMin, burstMsMax, burstTasksMin } from "./limits.ts";

/**
 * Detects bursts in which many tasks are created or stopped. Assignments are held back until all those tasks have been
 * scheduled or marked for shutdown. Each node then costs the manager one message and one or two requests in total,
 * rather than per task.
 */
export class TaskBurst {
  /** The number of tasks created during the burst that are still unscheduled. */
  #unscheduledCount = 0;
  /** Whether the burst includes stopped tasks, for which there is no way to tell whether more will follow. */
  #hasStops = false;
  #endsAt: Millis = Number.NEGATIVE_INFINITY;
  #endsAtLatest: Millis = Number.NEGATIVE_INFINITY;
  /**
   * When to check whether the burst has ended early: all tasks are scheduled, and a service's next step would have been
   * written by then.
   */
  #checkAt: Millis = Number.POSITIVE_INFINITY;

  /** When the burst ends unless more tasks arrive. In the past if there is no burst. */
  get endsAt(): Millis {
    return this.#endsAt;
  }

  /** The earliest time at which a call to `tick` may end the burst. */
  get mayEndAt(): Millis {
    return Math.min(this.#endsAt, this.#checkAt);
  }

  /** `isMoreWritten` is true if more tasks have been created but not yet committed. */
  tick(isMoreWritten: boolean, now: Millis): void {
    if (now < this.#checkAt) return;
    this.#checkAt = Number.POSITIVE_INFINITY;
    if (!isMoreWritten) this.#endsAt = Math.min(this.#endsAt, now);
  }

  observe({ events }: Commit, now: Millis): void {
    const added = events.reduce((sum, event) => sum + countAdded(event), 0);
    const isStopping =
      events.length >= burstTasksMin && events.filter(isStop).length >= burstTasksMin;
    if (now >= this.#endsAt) {
      if (added < burstTasksMin && !isStopping) return;
      this.#unscheduledCount = 0;
      this.#hasStops = false;
      this.#endsAtLatest = now + burstMsMax;
    }
    if (added === 0 && !isStopping) return;
    this.#unscheduledCount += added;
    this.#hasStops ||= isStopping;
    // A large service's tasks are created in steps, so another step may follow.
    const pauseEndsAt = this.#unscheduledCount > 0 ? Infinity : now + batchWaitMsMax;
    this.#endsAt = Math.min(pauseEndsAt, this.#endsAtLatest);
    this.#checkAt = this.#unscheduledCount > 0 || this.#hasStops ? Infinity : now + batchWaitMsMin;
  }
}

/** Returns the change in the number of unscheduled tasks that an event causes. */
function countAdded(event: StoreEvent): number {
  if (event.table !== "task") return 0;
  if (event.kind === "create") return countUnscheduled(event.object);
  if (event.kind === "remove") return -countUnscheduled(event.object);
  return countUnscheduled(event.object) - countUnscheduled(event.old);
}

function countUnscheduled({ nodeId, status }: Task): number {
  return nodeId === "" && !isTerminal(status.state) ? 1 : 0;
}

/** Whether the event tells a node to stop or remove a task. */
function isStop(event: StoreEvent): boolean {
  if (event.table !== "task" || event.object.nodeId === "" || event.kind === "create") return false;
  return event.kind === "remove" || (isWanted(event.old) && !isWanted(event.object));
}
