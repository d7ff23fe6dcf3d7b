// While an update is held, only its canaries get the new version. Every other instance is pinned: the update leaves
// its task alone, and any new task that it needs has the previous spec.
import type { Service, Task } from "@swarmkit/proto/types";
import { isPinned } from "@swarmkit/spec/in-force";
import { findHold } from "../records/holds.ts";
import type { ReadView } from "../store/types.ts";
import { isTaskDirtyIn } from "./dirty-slots.ts";

/** Whether the service has no version that may run yet, because its first one is held. */
export function lacksVersion(view: ReadView, service: Service): boolean {
  return service.previousSpec === undefined && findHold(view, service) !== undefined;
}

/** Returns the slots that the update may change. */
export function omitPinned<Slot extends readonly Task[]>(
  view: ReadView,
  service: Service,
  slots: readonly Slot[],
): readonly Slot[] {
  if (findHold(view, service) === undefined) return slots;
  return slots.filter(([task]) => task !== undefined && !isPinned(view, service, task));
}

/** Whether the task is out of date and an update may replace it. */
export function awaitsUpdate(view: ReadView, service: Service, task: Task): boolean {
  return isTaskDirtyIn(view, service, task) && !isPinned(view, service, task);
}
