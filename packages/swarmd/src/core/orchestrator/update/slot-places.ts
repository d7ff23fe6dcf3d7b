import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import type { ReadView } from "../../store/types.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { findInstanceTasks, instanceOf } from "../instance.ts";
import { hasBeenPlaced, hasGainedPlace, isPlaced, isWithoutPlace } from "./task-places.ts";
import type { Slot, UpdateSlots } from "./update-slots.ts";
import type { TaskChange } from "./watched-tasks.ts";

/**
 * Tracks which slots of an update have freed capacity on a node, and which task took it. When an update stops a task,
 * the freed capacity may go to another task of the service that has been pending longer. The update then waits for that
 * task, and the slot that lost the capacity waits without blocking the update. However often this happens, the number
 * of missing tasks never exceeds the update's parallelism.
 */
export class SlotPlaces {
  readonly #slots: UpdateSlots;
  /** In-progress slots that freed capacity and whose new tasks are not known to be scheduled, oldest first. */
  readonly #given = new Set<Slot>();

  constructor(slots: UpdateSlots) {
    this.#slots = slots;
  }

  /** Records that the slot is waiting for a new task. */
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

  /** Records that the old task was stopped to make room for the new one, which is not scheduled yet. */
  give(slot: Slot): void {
    this.#given.add(slot);
  }

  /** Lets a new leader determine which capacity freed under the previous leader has since been taken. */
  resume(view: ReadView, service: Service, clean: readonly Task[]): void {
    for (const task of clean) {
      if (this.#given.size === 0) return;
      if (hasGainedPlace(view, service, task)) this.#pass(view);
    }
  }

  /**
   * Handles a task that was just scheduled. A task that the update is not tracking, such as a replacement for a task on
   * a lost node or a new replica, may have taken freed capacity. Returns true if the update now waits for that task.
   */
  observe(view: ReadView, service: Service, change: TaskChange): boolean {
    const { task } = change;
    const instance = instanceOf(task, service);
    // Tasks of a global service are tied to their nodes and cannot take each other's capacity.
    if (!hasBeenPlaced(change) || instance.nodeId !== "") return false;
    const known = this.#slots.get(instance);
    const isFollowed = known?.state.name === "waiting" || known?.state.name === "replacing";
    if (isFollowed || isTaskDirtyIn(view, service, task) || !this.#pass(view)) return false;
    this.#slots.replace(known ?? this.#slots.add(instance), task.id);
    return true;
  }

  /** Records that a slot's new task has been scheduled. */
  note(view: ReadView, slot: Slot, task: Task): void {
    this.#given.delete(slot);
    if (slot.state.name !== "waiting") return;
    if (slot.instance.nodeId === "") this.#pass(view);
    this.#slots.replace(slot, task.id);
  }

  /**
   * Moves the oldest slot that freed capacity to `waiting`, because another task took that capacity. Returns false if
   * there is none.
   */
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
