// Runs a job planner while this manager is the leader, creating a new one for each leadership term. The host performs
// the jobs that are returned.
import type { Millis } from "../lib/time.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Batch, Commit, ReadView } from "../store/types.ts";

export interface JobStore {
  /** Returns the committed state. */
  view(): ReadView;
  /** Runs a batch of leader writes. Returns false without running it if this manager is not the leader. */
  batch(run: (batch: Batch) => void): boolean;
}

export type CreatePlanner<Job, Result> = (now: Millis) => JobPlanner<Job, Result>;

export class LeaderJobs<Job, Result> {
  readonly #store: JobStore;
  readonly #createPlanner: CreatePlanner<Job, Result>;
  #planner: JobPlanner<Job, Result> | undefined;
  readonly #running = new Set<Job>();

  constructor(store: JobStore, createPlanner: CreatePlanner<Job, Result>) {
    this.#store = store;
    this.#createPlanner = createPlanner;
  }

  nextDeadline(): Millis | undefined {
    return this.#planner?.nextDeadline();
  }

  /** Called when this manager becomes the leader. */
  start(now: Millis): readonly Job[] {
    this.#planner = this.#createPlanner(now);
    return this.#run(now, (planner, world) => planner.start(world));
  }

  /**
   * Called when leadership is lost. The host must cancel all jobs, so that none takes effect after the next leader has
   * repeated it.
   */
  stop(): void {
    this.#planner = undefined;
    this.#running.clear();
  }

  handle(commit: Commit, now: Millis): readonly Job[] {
    if (!commit.events.some((event) => this.#planner?.concerns(event))) return [];
    return this.#run(now, (planner, world) => planner.handle(commit, world));
  }

  tick(now: Millis): readonly Job[] {
    return this.#run(now, (planner, world) => planner.tick(world));
  }

  /** Ignores the result of a job from an earlier leadership term. */
  finished(job: Job, result: Result, now: Millis): readonly Job[] {
    if (!this.#running.delete(job)) return [];
    return this.#run(now, (planner, world) => planner.finished(job, result, world));
  }

  #run(
    now: Millis,
    step: (planner: JobPlanner<Job, Result>, world: JobWorld) => readonly Job[],
  ): readonly Job[] {
    const planner = this.#planner;
    if (planner === undefined) return [];
    let jobs: readonly Job[] = [];
    const isLeading = this.#store.batch((store) => {
      jobs = step(planner, { committed: this.#store.view(), store, now });
    });
    // A batch can detect the loss of leadership before `stop` is called.
    if (!isLeading) this.stop();
    for (const job of jobs) this.#running.add(job);
    return jobs;
  }
}
