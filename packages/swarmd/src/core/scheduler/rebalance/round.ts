// A round is a set of moves that can run at the same time in any order. Each is chosen as if the earlier ones had
// happened, and the next round waits for all of them. The result therefore does not depend on how long a move takes.
import type { Task } from "@swarmkit/proto/types";
import { findMove, type Move, type MoveSearch, type Placement } from "./find-move.ts";

/** A move's task reserves its resources at once, although the service's budget may make it wait. */
const limits = {
  manual: { perService: 5, perRound: 20 },
  automatic: { perService: 1, perRound: 5 },
} as const;

export class Round {
  readonly moves: Move[] = [];
  readonly #placement: Placement;
  #isClosed = false;

  constructor(placement: Placement) {
    this.#placement = placement;
  }

  get isFull(): boolean {
    return this.#isClosed || this.moves.length >= limits.manual.perRound;
  }

  /** Adds the service's moves, and counts them in the scheduler's totals until `undo`. */
  extend(search: MoveSearch, isAutomatic: boolean): void {
    const { perRound, perService } = isAutomatic ? limits.automatic : limits.manual;
    for (
      let count = 0;
      count < perService && this.moves.length < perRound && !this.isFull;
      count += 1
    ) {
      const tasks = search.tasks.filter((task) => !this.moves.some((move) => move.task === task));
      const move = findMove({ ...search, tasks }, this.#placement);
      if (move === undefined) return;
      // A node that is being left has no room yet, and rules would count both tasks of a slot that is moving.
      const isChained = this.moves.some(({ task }) => task.nodeId === move.target.id);
      // Nor are the devices known that a task will get on its target.
      this.#isClosed = move.hasRules || isChained || move.task.assignedGenericResources.length > 0;
      if (this.#isClosed && this.moves.length > 0) return;
      this.moves.push(move);
      this.#placement.nodes.putTask({ ...move.task, desiredState: "SHUTDOWN" });
      this.#placement.nodes.putTask(toArrival(move));
    }
  }

  undo(): void {
    for (const move of this.moves) {
      this.#placement.nodes.deleteTask(toArrival(move).id);
      this.#placement.nodes.putTask(move.task);
    }
  }
}

function toArrival({ target, task }: Move): Task {
  return { ...task, id: `arrival of ${task.id}`, nodeId: target.id, assignedGenericResources: [] };
}
