// Runs the leader's components: gives them each commit and the time, and proposes what they write.
//
// They begin one after the other with pauses in between, for each goes through all tasks. Were it one go, a new leader of
// 100,000 tasks would be silent for so long that the others elect another. What is written before a component has begun,
// by users too, it finds in the state that it begins with.
import { earliest, type Millis } from "../lib/time.ts";
import type { Component } from "../store/component.ts";
import type { Batch, Commit } from "../store/types.ts";

/** Runs updates on the newest state; false, and nothing is run, when this manager does not lead. */
export type RunBatch = (now: Millis, run: (batch: Batch) => void) => boolean;

/** After a component has begun the next waits as long as that took, up to this: thousands of nodes want to be heard, too. */
const breathMsMax: Millis = 1000;

/** Before the first of them begins, what users have wanted to write while there was no leader is written. */
export const firstBreathMs: Millis = 100;
/** And so much later for each task, about as long as the first will take: managers of a large swarm are slower then. */
const firstBreathMsPerTask: Millis = 0.01;

export class LeaderLoop {
  readonly #batch: RunBatch;
  /** Those that have yet to begin, the next first. */
  readonly #waiting: Component[];
  readonly #begun: Component[] = [];
  /** When the next of them begins. */
  #beginAt: Millis;
  /** When the last one began, until it is known how long that took: the time of the next tick tells. */
  #begunAt: Millis | undefined;
  #isStopped = false;

  constructor(options: {
    readonly batch: RunBatch;
    readonly components: readonly Component[];
    readonly now: Millis;
    readonly taskCount: number;
  }) {
    this.#batch = options.batch;
    this.#waiting = [...options.components];
    const forTasksMs = Math.min(options.taskCount * firstBreathMsPerTask, breathMsMax);
    this.#beginAt = options.now + firstBreathMs + forTasksMs;
  }

  /** Those that have seen the whole state. */
  get components(): readonly Component[] {
    return this.#begun;
  }

  /** Whether all have. */
  get hasBegun(): boolean {
    return this.#waiting.length === 0;
  }

  /** Shows a commit to every component that has begun. */
  handle(commit: Commit, now: Millis): void {
    for (const component of this.#begun) {
      this.#run(now, (batch) => component.handle(commit, batch, now));
    }
  }

  /** Has the next component begin if it is time, or gives the time to those that want to be called by now. */
  tick(now: Millis): void {
    if (!this.hasBegun) {
      this.#breathe(now);
      if (now >= this.#beginAt) this.#beginNext(now);
      return;
    }
    for (const component of this.#begun) {
      if ((component.nextDeadline() ?? Number.POSITIVE_INFINITY) > now) continue;
      this.#run(now, (batch) => component.tick(batch, now));
    }
  }

  /** When tick() wants to be called; undefined means: not before another commit. */
  nextDeadline(): Millis | undefined {
    if (this.#isStopped) return undefined;
    if (!this.hasBegun) return this.#beginAt;
    return earliest(this.#begun.map((component) => component.nextDeadline()));
  }

  stop(): void {
    this.#isStopped = true;
  }

  #breathe(now: Millis): void {
    if (this.#begunAt === undefined) return;
    this.#beginAt = now + Math.min(now - this.#begunAt, breathMsMax);
    this.#begunAt = undefined;
  }

  #beginNext(now: Millis): void {
    const next = this.#waiting.shift();
    if (next === undefined) return;
    this.#run(now, (batch) => next.start(batch, now));
    this.#begun.push(next);
    this.#begunAt = now;
  }

  /** A batch may find out that the lead is lost, before anybody has told. */
  #run(now: Millis, run: (batch: Batch) => void): void {
    if (!this.#isStopped && !this.#batch(now, run)) this.stop();
  }
}
