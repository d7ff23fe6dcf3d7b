// Performs a planner's jobs on the leader, and keeps its timer.
import { type CreatePlanner, type JobStore, LeaderJobs } from "../../../core/leader/leader-jobs.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";

/** Never rejects: a failure is a result. The signal is aborted when leadership is lost. */
export type PerformJob<Job, Result> = (job: Job, signal: AbortSignal) => Promise<Result>;

export class JobRunner<Job, Result> {
  readonly #clock: Clock;
  readonly #jobs: LeaderJobs<Job, Result>;
  readonly #perform: PerformJob<Job, Result>;
  readonly #timer: DeadlineTimer;
  #term = new AbortController();

  constructor(
    { clock, store }: { readonly clock: Clock; readonly store: JobStore },
    createPlanner: CreatePlanner<Job, Result>,
    perform: PerformJob<Job, Result>,
  ) {
    this.#clock = clock;
    this.#jobs = new LeaderJobs(store, createPlanner);
    this.#perform = perform;
    this.#timer = new DeadlineTimer(clock, {
      nextDeadline: () => this.#jobs.nextDeadline(),
      tick: () => this.#run(this.#jobs.tick(clock.now())),
    });
  }

  start(): void {
    this.#term = new AbortController();
    this.#run(this.#jobs.start(this.#clock.now()));
  }

  handle(commit: Commit): void {
    this.#run(this.#jobs.handle(commit, this.#clock.now()));
  }

  /** Call this after changing the planner from outside, which may have moved its deadline. */
  wake(): void {
    this.#timer.arm();
  }

  stop(): void {
    this.#timer.cancel();
    this.#jobs.stop();
    this.#term.abort();
  }

  #run(jobs: readonly Job[]): void {
    for (const job of jobs) {
      void this.#perform(job, this.#term.signal).then((result) =>
        this.#run(this.#jobs.finished(job, result, this.#clock.now())),
      );
    }
    this.#timer.arm();
  }
}
