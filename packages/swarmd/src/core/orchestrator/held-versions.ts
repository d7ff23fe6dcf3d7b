// While an update is held, only its canaries get the new version. Every other instance is pinned: the update leaves
// its task alone, and any new task that it needs has the previous spec.
import type { Service, Task } from "@swarmkit/proto/types";
import { isPinned } from "@swarmkit/spec/in-force";
import { isHeld } from "@swarmkit/spec/local-data";
import { findHold } from "../releases/holds.ts";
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

/**
 * Returns those of an instance's tasks that a paused update has started beside one of the previous version. They must not
 * replace it once their fault has passed. `version` is the service as it applies to the instance.
 */
export function listWithdrawn(
  view: ReadView,
  service: Service,
  version: Service,
  tasks: readonly Task[],
): readonly Task[] {
  if (version.specVersion?.index === service.specVersion?.index) return [];
  const later = tasks.filter((task) => isTaskDirtyIn(view, version, task));
  return tasks.some((task) => !later.includes(task) && !isHeld(task)) ? later : [];
}
