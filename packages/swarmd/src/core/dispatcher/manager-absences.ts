// Which managers the leader has not reached for so long that agents had better not try them.
//
// All agents have to be told when that changes. So a manager that restarts, or is late now and then, does not count.
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { Millis } from "../lib/time.ts";
import { managerGoneMs } from "./limits.ts";

export class ManagerAbsences {
  /** When each of those that are not reached counts as gone. */
  readonly #deadlines = new DeadlineQueue();
  readonly #gone = new Set<string>();

  /** Node ids. */
  get gone(): ReadonlySet<string> {
    return this.#gone;
  }

  /** These are not reached now, and all others are. True when one that was gone is back. */
  setUnreached(nodeIds: readonly string[], now: Millis): boolean {
    const goneCount = this.#gone.size;
    const known = [...this.#deadlines.keys(), ...this.#gone];
    for (const nodeId of known.filter((id) => !nodeIds.includes(id))) {
      this.#deadlines.delete(nodeId);
      this.#gone.delete(nodeId);
    }
    for (const nodeId of nodeIds.filter((id) => !known.includes(id))) {
      this.#deadlines.set(nodeId, now + managerGoneMs);
    }
    return this.#gone.size < goneCount;
  }

  /** True when another one is gone by now. */
  tick(now: Millis): boolean {
    const due = this.#deadlines.takeDue(now);
    for (const nodeId of due) this.#gone.add(nodeId);
    return due.length > 0;
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }
}
