// Keeps the room that a slot frees for its canary. Tasks otherwise get room in the order in which they were created, so
// a replica that has been waiting for a node would take it, and the update could never be promoted.
import type { Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isWanted } from "@swarmkit/spec";
import { findHold } from "../releases/holds.ts";
import type { ReadView } from "../store/types.ts";
import type { NodeSet } from "./node-set.ts";
import { findLastPlaced, findSlotTasks, type SlotOf } from "./slot-history.ts";

/** Selects the tasks that may be placed now. */
export type Turn = (task: Task) => boolean;

interface Room {
  readonly slot: SlotOf;
  /** The task that had the room. Remembered because the task history may be too short. Undefined until `review`. */
  previous?: Task;
}

export class CanaryRooms {
  readonly #rooms = new Map<string, Room>();

  /** Called for every task, because the previous task may be reported before the canary is. */
  note(task: Task, view: ReadView): void {
    if (findHeld(task.serviceId, view) === undefined) return;
    const key = `${task.serviceId} ${task.slot || task.nodeId}`;
    if (!this.#rooms.has(key)) this.#rooms.set(key, { slot: task });
  }

  /** Forgets the slots in which no canary is waiting, and offers their room to other tasks. */
  review(view: ReadView, nodes: NodeSet): void {
    let isFreed = false;
    for (const [key, room] of this.#rooms) {
      const isWaiting = findSlotTasks(room.slot, view).some((task) => isWaitingCanary(task, view));
      const previous = isWaiting ? (findLastPlaced(room.slot, view) ?? room.previous) : undefined;
      if (previous === undefined) {
        isFreed ||= room.previous !== undefined;
        this.#rooms.delete(key);
      } else room.previous = previous;
    }
    if (isFreed) nodes.markAllChanged();
  }

  /** Places the canaries first. For all other tasks, the previous task of a canary that is left counts as running. */
  placeInTurns(view: ReadView, nodes: NodeSet, place: (isDue: Turn) => void): void {
    if (this.#rooms.size === 0) {
      place(() => true);
      return;
    }
    place((task) => isCanary(task, view));
    this.review(view, nodes);
    const releases = [...this.#rooms.values()].flatMap(({ previous }) => {
      const info = previous && nodes.get(previous.nodeId);
      return previous && info && info.node.status.state !== "DOWN" ? [info.keep(previous)] : [];
    });
    place((task) => !isCanary(task, view));
    for (const release of releases) release();
  }
}

/** Includes the canaries of an abandoned version, whose slots the next version takes over. */
function isCanary({ serviceId, specVersion }: Task, view: ReadView): boolean {
  const service = findHeld(serviceId, view);
  return (
    service !== undefined && (specVersion?.index ?? 0) > (service.previousSpecVersion?.index ?? 0)
  );
}

function isWaitingCanary(task: Task, view: ReadView): boolean {
  const isUnplaced = compareTaskStates(task.status.state, "PENDING") <= 0;
  return isUnplaced && isWanted(task) && isCanary(task, view);
}

function findHeld(serviceId: string, view: ReadView): Service | undefined {
  const service = view.get("service", serviceId);
  return service?.previousSpec !== undefined && findHold(view, service) ? service : undefined;
}
