// Performs a planner's jobs on a simulated leader, like the real manager's JobRunner.
import {
  type CreatePlanner,
  LeaderJobs,
} from "../../../packages/swarmd/src/core/leader/leader-jobs.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import type { SimManager } from "./manager.ts";

/** A job in flight. */
export interface JobRun<Result> {
  /** Whether the leader has stepped down. A leader that crashes cancels nothing. */
  readonly isCanceled: boolean;
  /** Reports the result after a delay, unless the job's leadership term has ended by then. */
  finish(delayMs: number, result: () => Result): void;
}

/** The part of a host that does not depend on the type of its jobs. */
export type AnyJobHost = Pick<
  JobHost<unknown, unknown>,
  "handle" | "name" | "nextDeadline" | "start" | "stop" | "tick"
>;

export class JobHost<Job, Result> {
  readonly name: string;
  readonly #manager: SimManager;
  readonly #jobs: LeaderJobs<Job, Result>;
  readonly #perform: (job: Job, run: JobRun<Result>) => void;
  #term = { isOver: false };

  constructor(
    manager: SimManager,
    name: string,
    createPlanner: CreatePlanner<Job, Result>,
    perform: (job: Job, run: JobRun<Result>) => void,
  ) {
    this.name = name;
    this.#manager = manager;
    this.#perform = perform;
    this.#jobs = new LeaderJobs(
      { view: () => manager.view(), batch: (run) => manager.core.store.batch(manager.now(), run) },
      createPlanner,
    );
  }

  nextDeadline(): number | undefined {
    return this.#jobs.nextDeadline();
  }

  start(): void {
    this.#term = { isOver: false };
    this.#run(this.#jobs.start(this.#manager.now()));
  }

  stop(): void {
    this.#term.isOver = true;
    this.#jobs.stop();
  }

  handle(commit: Commit): void {
    this.#run(this.#jobs.handle(commit, this.#manager.now()));
  }

  tick(): void {
    this.#run(this.#jobs.tick(this.#manager.now()));
  }

  #run(jobs: readonly Job[]): void {
    const [manager, term, { epoch }] = [this.#manager, this.#term, this.#manager];
    for (const job of jobs) {
      this.#perform(job, {
        get isCanceled() {
          return term.isOver;
        },
        finish: (delayMs, result) => {
          if (manager.epoch !== epoch) return;
          manager.later(delayMs, `${this.name} job`, () =>
            this.#run(this.#jobs.finished(job, result(), manager.now())),
          );
        },
      });
    }
  }
}
