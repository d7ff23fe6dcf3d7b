import type { Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";
import type { Commit, StoreEvent } from "../store/types.ts";
import { batchWaitMsMax, batchWaitMsMin, rushMsMax, rushTasksMin } from "./limits.ts";

/**
 * Notices that tasks are made or ended in masses. Until they have their places, or all are told to stop, every node is
 * about to get more than it has: told of all at once, it costs its manager a message and a call or two, and not as many
 * for each task.
 */
export class Rush {
  /** Tasks that wait for a place since it began. */
  #placelessCount = 0;
  /** Whether tasks are ended in it: of that nothing tells whether another step follows. */
  #hasEnds = false;
  #endsAt: Millis = Number.NEGATIVE_INFINITY;
  #endsAtLast: Millis = Number.NEGATIVE_INFINITY;
  /** When to look whether it is over early: all have their places, and a service's next step would be written by then. */
  #looksAt: Millis = Number.POSITIVE_INFINITY;

  /** When it is over, unless more tasks come; long ago when there is none. */
  get endsAt(): Millis {
    return this.#endsAt;
  }

  /** When it may be over, if `tick` is called then. */
  get mayEndAt(): Millis {
    return Math.min(this.#endsAt, this.#looksAt);
  }

  /** `isMoreWritten`: tasks have been made whose commit is yet to come. */
  tick(isMoreWritten: boolean, now: Millis): void {
    if (now < this.#looksAt) return;
    this.#looksAt = Number.POSITIVE_INFINITY;
    if (!isMoreWritten) this.#endsAt = Math.min(this.#endsAt, now);
  }

  observe({ events }: Commit, now: Millis): void {
    const added = events.reduce((sum, event) => sum + countAdded(event), 0);
    const isEnding = events.length >= rushTasksMin && events.filter(isEnd).length >= rushTasksMin;
    if (now >= this.#endsAt) {
      if (added < rushTasksMin && !isEnding) return;
      this.#placelessCount = 0;
      this.#hasEnds = false;
      this.#endsAtLast = now + rushMsMax;
    }
    if (added === 0 && !isEnding) return;
    this.#placelessCount += added;
    this.#hasEnds ||= isEnding;
    // A large service gets its tasks in steps: the next may follow.
    const pauseEndsAt = this.#placelessCount > 0 ? Infinity : now + batchWaitMsMax;
    this.#endsAt = Math.min(pauseEndsAt, this.#endsAtLast);
    this.#looksAt = this.#placelessCount > 0 || this.#hasEnds ? Infinity : now + batchWaitMsMin;
  }
}

/** How many tasks without a place there are more after an event. */
function countAdded(event: StoreEvent): number {
  if (event.table !== "task") return 0;
  if (event.kind === "create") return countPlaceless(event.object);
  if (event.kind === "remove") return -countPlaceless(event.object);
  return countPlaceless(event.object) - countPlaceless(event.old);
}

function countPlaceless({ nodeId, status }: Task): number {
  return nodeId === "" && !isTerminal(status.state) ? 1 : 0;
}

/** Whether a node is to be told that a task has to stop, or can be forgotten. */
function isEnd(event: StoreEvent): boolean {
  if (event.table !== "task" || event.object.nodeId === "" || event.kind === "create") return false;
  return event.kind === "remove" || (isWanted(event.old) && !isWanted(event.object));
}
