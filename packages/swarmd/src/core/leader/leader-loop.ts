// Runs the leader's components: passes them each commit and timer tick, and proposes their writes.
//
// Components start one at a time with pauses in between, because each one scans all tasks. If they started together, a
// new leader with 100,000 tasks would be unresponsive long enough to trigger another election. A component sees all
// earlier writes, including those of users, in its initial state.
import { earliest, type Millis } from "../lib/time.ts";
import type { Component, Term } from "../store/component.ts";
import type { Batch, Commit } from "../store/types.ts";

/** Runs a batch of writes on the latest state. Returns false without running it if this manager is not the leader. */
export type RunBatch = (now: Millis, run: (batch: Batch) => void) => boolean;

/**
 * The pause after starting a component is as long as the start took, up to this limit. It leaves time to serve agents.
 */
const breathMsMax: Millis = 1000;
/** A further limit. With few tasks, a late tick means that the host is busy, as after a boot, and pausing only delays recovery. */
const breathMsMaxPerTask: Millis = 1;

/** The pause before the first component starts, so that user writes queued during the election go first. */
export const firstBreathMs: Millis = 100;
/**
 * Added to the first pause for each task, to roughly match the first component's start time, during which a large
 * swarm's managers are slower.
 */
const firstBreathMsPerTask: Millis = 0.01;

export class LeaderLoop {
  readonly #batch: RunBatch;
  readonly #breathMsMax: Millis;
  readonly #term: Term;
  /** The components that have not started yet, in start order. */
  readonly #waiting: Component[];
  readonly #begun: Component[] = [];
  /** When the next component starts. */
  #beginAt: Millis;
  /** When the last component started. Kept until the next tick, which shows how long the start took. */
  #begunAt: Millis | undefined;
  #isStopped = false;

  constructor(options: {
    readonly batch: RunBatch;
    readonly components: readonly Component[];
    readonly now: Millis;
    readonly taskCount: number;
    readonly isFirstTerm?: boolean;
  }) {
    this.#batch = options.batch;
    this.#term = { since: options.now, isFirst: options.isFirstTerm ?? false };
    this.#breathMsMax = Math.min(options.taskCount * breathMsMaxPerTask, breathMsMax);
    this.#waiting = [...options.components];
    const forTasksMs = Math.min(options.taskCount * firstBreathMsPerTask, breathMsMax);
    this.#beginAt = options.now + firstBreathMs + forTasksMs;
  }

  /** The components that have started. */
  get components(): readonly Component[] {
    return this.#begun;
  }

  /** Whether all components have started. */
  get hasBegun(): boolean {
    return this.#waiting.length === 0;
  }

  /** Passes a commit to every started component that it concerns. */
  handle(commit: Commit, now: Millis): void {
    for (const component of this.#begun) {
      if (component.concerns && !commit.events.some((event) => component.concerns?.(event)))
        continue;
      this.#run(now, (batch) => component.handle(commit, batch, now));
    }
  }

  /** Starts the next component if it is due or, once all have started, ticks those whose deadline has passed. */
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

  /** When tick() must next be called. Undefined if nothing is due before the next commit. */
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
    this.#beginAt = now + Math.min(now - this.#begunAt, this.#breathMsMax);
    this.#begunAt = undefined;
  }

  #beginNext(now: Millis): void {
    const next = this.#waiting.shift();
    if (next === undefined) return;
    this.#run(now, (batch) => next.start(batch, now, this.#term));
    this.#begun.push(next);
    this.#begunAt = now;
  }

  /** A batch can detect the loss of leadership before the loop is notified of it. */
  #run(now: Millis, run: (batch: Batch) => void): void {
    if (!this.#isStopped && !this.#batch(now, run)) this.stop();
  }
}
