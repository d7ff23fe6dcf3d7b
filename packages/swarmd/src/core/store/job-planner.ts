// The contract for the leader's decisions that need I/O. A planner returns jobs, and the shell or the simulator
// performs them.
import type { Millis } from "../lib/time.ts";
import type { Batch, Commit, ReadView, StoreEvent } from "./types.ts";

/** The committed state, the latest state and the current time. Valid only during the call. */
export interface JobWorld {
  readonly committed: ReadView;
  readonly store: Batch;
  readonly now: Millis;
}

/**
 * A component (see component.ts) whose calls also return jobs, which start at once. Each job has exactly one result,
 * unless leadership is lost first. The jobs are then canceled and the planner is discarded, so a job may have had its
 * effect although the next leader finds no record of it.
 */
export interface JobPlanner<Job, Result> {
  /** `handle` receives only the commits that contain such an event. */
  concerns(event: StoreEvent): boolean;
  start(world: JobWorld): readonly Job[];
  handle(commit: Commit, world: JobWorld): readonly Job[];
  tick(world: JobWorld): readonly Job[];
  finished(job: Job, result: Result, world: JobWorld): readonly Job[];
  nextDeadline(): Millis | undefined;
}
