// Tracks the managers that have been unreachable from the leader for so long that agents should avoid them.
//
// Every change must be broadcast to all agents, so a restart or an occasional slow response does not count as an
// absence.
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { Millis } from "../lib/time.ts";
import { managerGoneMs } from "./limits.ts";

export class ManagerAbsences {
  /** When each unreachable manager will be considered gone. */
  readonly #deadlines = new DeadlineQueue();
  readonly #gone = new Set<string>();

  /** The node IDs of the managers that are considered gone. */
  get gone(): ReadonlySet<string> {
    return this.#gone;
  }

  /** Sets the complete list of unreachable managers. Returns true if a manager that was gone is reachable again. */
  setUnreachable(nodeIds: readonly string[], now: Millis): boolean {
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

  /** Returns true if another manager is now considered gone. */
  tick(now: Millis): boolean {
    const due = this.#deadlines.takeDue(now);
    for (const nodeId of due) this.#gone.add(nodeId);
    return due.length > 0;
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }
}
