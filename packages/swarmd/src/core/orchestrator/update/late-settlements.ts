import type { Service, Task } from "@swarmkit/proto/types";
import { DeadlineQueue } from "../../lib/deadline-queue.ts";
import type { Millis } from "../../lib/time.ts";
import { statusTime } from "../../model/task-time.ts";
import type { Batch } from "../../store/types.ts";
import { settleInstance } from "./settle-instance.ts";
import { planUpdate } from "./update-plan.ts";

/**
 * Delays stopping the old task when both the old and the new task of a slot are running during a paused update. The new
 * version has already failed once, so the old task is kept until the new one has run for the monitor period. Otherwise
 * a version that runs only briefly would take down one healthy task after another while the update is paused.
 */
export class LateSettlements {
  /** Keyed by the new task's ID. */
  readonly #deadlines = new DeadlineQueue();

  /** Schedules the settlement for a task that is running. */
  add(service: Service, task: Task, now: Millis): void {
    const { monitorMs } = planUpdate(service);
    this.#deadlines.set(task.id, Math.max(now, statusTime(task) + monitorMs));
  }

  tick(store: Batch, now: Millis): void {
    for (const taskId of this.#deadlines.takeDue(now)) {
      const task = store.get("task", taskId);
      const service = task && store.get("service", task.serviceId);
      if (service !== undefined) settleInstance(store, service, taskId);
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }
}
