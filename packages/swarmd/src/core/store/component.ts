// The contract between a leader and its components. It is defined alongside the store because the state and its commits
// are all that the components share.

import type { Task } from "@swarmkit/proto/types";
import type { Millis } from "../lib/time.ts";
import type { SteadyServices } from "./steady-services.ts";
import type { Batch, Commit, ReadView, StoreEvent } from "./types.ts";

export interface Term {
  /** When this manager became the leader. Nodes have been reporting since then. */
  readonly since: Millis;
  /** Whether the manager has known no leader since it started, so that the managers were down. */
  readonly isFirst: boolean;
  /** Set only in a plan. */
  readonly steady?: SteadyServices | undefined;
}

/** Returns the tasks that a component must examine when it starts, sorted by ID. */
export function listInherited(
  store: ReadView,
  term: Pick<Term, "steady"> | undefined,
): readonly Task[] {
  return term?.steady?.listOtherTasks(store) ?? store.find("task", { by: "all" });
}

/**
 * A control loop that runs on the leader, such as the orchestrator, allocator or scheduler. Components are created for
 * each leadership term and discarded without notice when it ends, so all durable state must be in the store.
 *
 * The runner (in a manager, `core/leader/leader-loop.ts`) guarantees the following:
 *
 * - `start` is called first, and once. The component then sees every commit once, in order, including its own.
 * - `store` is the latest state. It includes uncommitted proposals, and is valid only during the call.
 * - `nextDeadline` is called again after every call, since any call may move the deadline.
 * - `now` never decreases.
 */
export interface Component {
  readonly name: string;
  /** Lets the runner skip the commits that contain no such event. */
  concerns?(event: StoreEvent): boolean;
  /** Loads the whole state and resumes the previous leader's work. */
  start(store: Batch, now: Millis, term?: Term): void;
  /** Handles a commit. The commit only indicates what to check, and decisions must be based on `store`. */
  handle(commit: Commit, store: Batch, now: Millis): void;
  /** Called at or after the deadline. */
  tick(store: Batch, now: Millis): void;
  /** When `tick` must next be called. Undefined if nothing is due before the next commit. */
  nextDeadline(): Millis | undefined;
}
