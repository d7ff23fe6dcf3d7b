import type { Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates } from "@swarmkit/spec";
import { isHeld } from "@swarmkit/spec/local-data";
import type { ReadView } from "../../store/types.ts";
import { isSlotDirty, isTaskDirtyIn } from "../dirty-slots.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";

/**
 * Finds the replacement tasks that an update has created but that are not running yet, so that a resumed update waits
 * for them. Otherwise every leader change or scaling operation would start another slot and exceed the update's
 * parallelism, as it does in SwarmKit.
 */
export function findBegun(
  view: ReadView,
  service: Service,
  slots: readonly (readonly Task[])[],
): readonly Task[] {
  return slots.flatMap((tasks) => {
    // While the slot's own task runs, a move waits for the update, so the update must not wait for the move.
    const task = tasks.find((other) => !isHeld(other)) ?? tasks[0];
    if (task === undefined || compareTaskStates(task.status.state, "RUNNING") >= 0) return [];
    if (isSlotDirty(view, service, tasks)) return [];
    // The replaced task may already be deleted, or may have an even older spec that matches the current one.
    const hadSlot = task.slot > 0 && task.slot <= (service.previousSpec?.replicated?.replicas ?? 0);
    const others = findInstanceTasks(view, instanceOf(task, service));
    return hadSlot || others.some((other) => isTaskDirtyIn(view, service, other)) ? [task] : [];
  });
}
