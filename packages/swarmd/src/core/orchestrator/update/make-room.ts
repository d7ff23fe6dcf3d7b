import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { awaitedServicesOf } from "@swarmkit/spec/stack";
import type { Millis } from "../../lib/time.ts";
import { creationTime } from "../../model/task-time.ts";
import type { Batch } from "../../store/types.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";
import { isStopping } from "../task-health.ts";
import { shutDownOthers } from "./slot-tasks.ts";
import { needsPlaceOf } from "./task-places.ts";

/** Maximum time that a new task waits for other stopping tasks of its service. */
const stopWaitMsMax: Millis = 60_000;
/** The interval between checks on those tasks. */
const lookEveryMs: Millis = 1_000;

/** Whether the old task was stopped to make room or the budget has refused that, or when to check again. */
export type Room =
  { readonly kind: "made" | "refused" } | { readonly kind: "later"; readonly at: Millis };

/**
 * Handles a start-first task that cannot be scheduled. If it can only run where the task it replaces is running, that
 * task is stopped first after all. SwarmKit waits forever in this case. Returns undefined if there is nothing to do.
 */
export function makeRoom(
  store: Batch,
  service: Service,
  task: Task,
  now: Millis,
  yieldsResources: boolean,
  mayStop: () => boolean,
): Room | undefined {
  // The scheduler has not tried to place the task yet.
  if (task.status.err === "" || awaitedServicesOf(task).length > 0) return undefined;
  const others = findInstanceTasks(store, instanceOf(task, service)).filter(
    (other) => other.id !== task.id && isWanted(other),
  );
  if (!others.some((old) => needsPlaceOf(store, task, old, yieldsResources))) return undefined;
  if (now < creationTime(task) + stopWaitMsMax) {
    const tasks = store.find("task", { by: "service", serviceId: service.id });
    // A task that the update replaced earlier may be about to free its resources.
    if (tasks.some((other) => isStopping(store, other))) {
      return { kind: "later", at: now + lookEveryMs };
    }
  }
  if (!mayStop()) return { kind: "refused" };
  store.update((transaction) => shutDownOthers(transaction, others, task));
  return { kind: "made" };
}
