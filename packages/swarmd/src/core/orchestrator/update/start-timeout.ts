// Limits how long an update waits for a new task to start. SwarmKit waits forever, so one unschedulable task blocks the
// whole update.
import type { Service, Task } from "@swarmkit/proto/types";
import { readProof } from "@swarmkit/spec/proof";
import { awaitedServicesOf } from "@swarmkit/spec/stack";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../../lib/time.ts";
import { creationTime } from "../../model/task-time.ts";
import { isPlaced } from "./task-places.ts";

/** Timeout for a task to be scheduled. Long enough for resources to be freed or for a node to be added. */
const placementWaitMsMax: Millis = 10 * 60_000;

/** Timeout for a task to be running, measured from its creation. Long enough to pull a large image over a slow link. */
const startWaitMsMax: Millis = 60 * 60_000;

export class StartTimeout {
  /**
   * When each task was last seen waiting for its dependencies. That wait is not the new version's fault and does not
   * count.
   */
  readonly #heldAt = new Map<string, Millis>();

  /**
   * Returns when the update stops waiting for the task. The timeout runs from the task's creation or the update's
   * start, whichever is later. Both times are in the store, so a leader change does not restart it.
   * `heldAt` is when the availability budget last held the task back.
   */
  expiresAt(task: Task, service: Service, now: Millis, heldAt: Millis = 0): Millis {
    if (awaitedServicesOf(task).length > 0) this.#heldAt.set(task.id, now);
    const since = Math.max(
      creationTime(task),
      toMs(service.updateStatus?.startedAt),
      this.#heldAt.get(task.id) ?? 0,
      heldAt,
    );
    if (!isPlaced(task)) return since + placementWaitMsMax;
    return since + startWaitMsMax + (readProof(task)?.periodMs ?? 0);
  }
}

/** Describes the timeout for the update's status message. */
export function explainTimeout(task: Task): string {
  const minutes = (isPlaced(task) ? startWaitMsMax : placementWaitMsMax) / 60_000;
  const what = isPlaced(task) ? "the task did not start" : "no suitable node was found";
  const { err, message } = task.status;
  return `${what} within ${minutes} minutes (${err === "" ? message : err})`;
}
