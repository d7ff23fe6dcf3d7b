import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import type { ReadView } from "../../store/types.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";
import { hasBeenPlaced, hasGainedPlace, isPlaced, isWithoutPlace } from "./task-places.ts";
import type { Slot, UpdateSlots } from "./update-slots.ts";
import type { TaskChange } from "./watched-tasks.ts";

/**
 * Which slots of an update have given up their place on a node, and who has it now. An update stops a task, and the room
 * that comes free may go to another one of the service that has waited longer. Then the update waits for that one, and
 * the slot that has lost its place waits without holding it up. However many change places, no more tasks are missing
 * than the update may take at a time.
 */
export class SlotPlaces {
  readonly #slots: UpdateSlots;
  /** Slots in work that have given up a place, and whose new tasks are not known to have one; the earliest first. */
  readonly #given = new Set<Slot>();

  constructor(slots: UpdateSlots) {
    this.#slots = slots;
  }

  /** The slot has a new task to wait for. */
  enter(view: ReadView, service: Service, slot: Slot, task: Task): void {
    this.#given.delete(slot);
    if (isWithoutPlace(view, service, task)) {
      this.#slots.wait(slot, task.id);
      return;
    }
    this.#slots.replace(slot, task.id);
    const others = findInstanceTasks(view, slot.instance).filter(({ id }) => id !== task.id);
    if (!isPlaced(task) && !others.some(isWanted)) this.#given.add(slot);
  }

  /** The old task has made room for the new one, which has no node yet. */
  give(slot: Slot): void {
    this.#given.add(slot);
  }

  /** A new leader finds out which of the places that the last one has given up are taken. */
  resume(view: ReadView, service: Service, clean: readonly Task[]): void {
    for (const task of clean) {
      if (this.#given.size === 0) return;
      if (hasGainedPlace(view, service, task)) this.#pass(view);
    }
  }

  /**
   * Takes notice of a task that has got its node. One that the update does not wait for may have a place that was given
   * up: the successor of a task whose node was lost, or a task of a service that grows. True when the update waits for
   * it from now on.
   */
  observe(view: ReadView, service: Service, change: TaskChange): boolean {
    const { task } = change;
    const instance = instanceOf(task, service);
    // The nodes of a global service do not take each other's places.
    if (!hasBeenPlaced(change) || instance.nodeId !== "") return false;
    const known = this.#slots.get(instance);
    const isFollowed = known?.state.name === "waiting" || known?.state.name === "replacing";
    if (isFollowed || isTaskDirtyIn(view, service, task) || !this.#pass(view)) return false;
    this.#slots.replace(known ?? this.#slots.add(instance), task.id);
    return true;
  }

  /** The new task of a slot has a node. */
  note(view: ReadView, slot: Slot, task: Task): void {
    this.#given.delete(slot);
    if (slot.state.name !== "waiting") return;
    if (slot.instance.nodeId === "") this.#pass(view);
    this.#slots.replace(slot, task.id);
  }

  /** Somebody has the place that a slot in work has given up, if there is such a slot: it waits from now on. */
  #pass(view: ReadView): boolean {
    for (const slot of this.#given) {
      this.#given.delete(slot);
      if (slot.state.name !== "replacing") continue;
      const { taskId } = slot.state;
      const task = view.get("task", taskId);
      if (task === undefined || isPlaced(task)) continue;
      this.#slots.wait(slot, taskId);
      return true;
    }
    return false;
  }
}
