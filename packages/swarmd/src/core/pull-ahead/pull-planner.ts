// Has nodes pull the images of the tasks that they will get, while an update, a drain or a deployment is still busy with
// earlier tasks. Reads services, nodes, tasks and records, and writes nothing, so it cannot change any outcome.
import type { TaskSpec } from "@swarmkit/proto/types";
import { isPushedImage } from "@swarmkit/spec/images";
import { hasFeature } from "@swarmkit/spec/policies";
import { deploymentRecords } from "@swarmkit/spec/records";
import { earliest, type Millis } from "../lib/time.ts";
import type { PullOutcome } from "../model/pull-request.ts";
import type { PlanStep } from "../plan/plan-request.ts";
import { changedKey } from "../records/records.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Commit, ReadView, StoreEvent } from "../store/types.ts";
import { Announcements } from "./announcements.ts";
import { isStillNeeded, type NeededPull } from "./needed-pulls.ts";
import { changesOutlook, hasTasksToCome } from "./occasions.ts";
import type { Prediction } from "./predict-pulls.ts";

/** In the whole swarm. A node makes one at a time. */
export const pullsAheadMax = 8;
/** The leader serves these itself. */
export const pushedPullsAheadMax = 3;
/** After this many nodes have failed to pull an image, the others leave its registry alone. */
export const failuresPerImageMax = 3;
/** A pull that hangs must not keep its place forever. */
const pullMsMax: Millis = 30 * 60_000;

/** Lets one prediction cover the services that a deployment writes together. */
const gatherMs: Millis = 50;
/** A new leader's prediction knows only the nodes that have reconnected, so it waits, and is repeated for the others. */
const reconnectMs: Millis = 5000;
const reconnectMsMax: Millis = 60_000;
const lookFurtherMs: Millis = 30_000;
/** The pause after a prediction, as a multiple of its duration. Predictions take at most a tenth of the leader's time. */
const restFactor = 9;

interface PullJob {
  readonly kind: "pull";
  readonly pull: NeededPull;
}

export type PullAheadJob =
  | { readonly kind: "predict"; readonly steps: readonly PlanStep[] }
  | PullJob
  /** The canceled job still finishes. */
  | { readonly kind: "cancel"; readonly job: PullJob };

/** A prediction that has failed, and a cancellation, have neither field. */
export interface PullAheadResult {
  readonly prediction?: Prediction | undefined;
  readonly outcome?: PullOutcome;
}

interface RunningPull {
  readonly job: PullJob;
  /** Undefined once the job has been canceled. */
  cancelAt: Millis | undefined;
}

export class PullPlanner implements JobPlanner<PullAheadJob, PullAheadResult> {
  readonly #announcements = new Announcements();
  #queue: readonly NeededPull[] = [];
  /** By node ID. */
  readonly #running = new Map<string, RunningPull>();
  /** The finished pulls of the latest prediction, by `keyOf`. None is repeated. */
  #finished = new Map<string, { readonly source: string; readonly hasFailed: boolean }>();
  #predictAt: Millis | undefined;
  #predictingSince: Millis | undefined;
  #restsUntil: Millis = 0;
  #startedAt: Millis = 0;

  concerns(event: StoreEvent): boolean {
    if (event.table === "task") return false;
    if (changedKey(event, deploymentRecords) !== undefined) return !this.#announcements.isEmpty;
    const mayCancel = this.#running.size > 0 && ["service", "node"].includes(event.table);
    return mayCancel || changesOutlook(event);
  }

  start({ committed, now }: JobWorld): readonly PullAheadJob[] {
    this.#startedAt = now;
    if (hasTasksToCome(committed)) this.#requestPrediction(now + reconnectMs);
    return [];
  }

  handle({ events }: Commit, world: JobWorld): readonly PullAheadJob[] {
    this.#announcements.forgetEnded(world.committed);
    if (events.some(changesOutlook)) this.#requestPrediction(world.now + gatherMs);
    return this.#cancelUnneeded(world);
  }

  /** The steps must have been authorized. */
  announce(view: ReadView, stack: string, steps: readonly PlanStep[], now: Millis): void {
    this.#announcements.put(view, stack, steps);
    this.#requestPrediction(now + gatherMs);
  }

  tick(world: JobWorld): readonly PullAheadJob[] {
    const isDue = (this.#nextPredictionAt() ?? Number.POSITIVE_INFINITY) <= world.now;
    return [...(isDue ? this.#predict(world) : []), ...this.#cancelUnneeded(world)];
  }

  finished(job: PullAheadJob, result: PullAheadResult, world: JobWorld): readonly PullAheadJob[] {
    if (job.kind === "predict") this.#takePrediction(result.prediction, world.now);
    else if (job.kind === "pull") {
      const { nodeId } = job.pull.task;
      const finished = { source: sourceOf(job.pull), hasFailed: result.outcome === "failed" };
      // A pull that was no longer needed may be needed again, when its update is resumed.
      if (this.#isNeeded(job.pull, world.committed)) this.#finished.set(keyOf(job.pull), finished);
      this.#running.delete(nodeId);
    }
    return this.#startPulls(world);
  }

  nextDeadline(): Millis | undefined {
    const timeouts = Array.from(this.#running.values(), ({ cancelAt }) => cancelAt);
    return earliest([this.#nextPredictionAt(), ...timeouts]);
  }

  /** Returns the image that the node has been asked to pull, if any. */
  findImage(nodeId: string): string | undefined {
    return this.#running.get(nodeId)?.job.pull.request.image;
  }

  listAnnounced(view: ReadView): readonly TaskSpec[] {
    return this.#announcements.list(view).map(({ spec }) => spec.task);
  }

  #requestPrediction(at: Millis): void {
    this.#predictAt = earliest([this.#predictAt, at]);
  }

  #nextPredictionAt(): Millis | undefined {
    if (this.#predictAt === undefined || this.#predictingSince !== undefined) return undefined;
    return Math.max(this.#predictAt, this.#restsUntil);
  }

  #predict({ committed, now }: JobWorld): readonly PullAheadJob[] {
    this.#predictAt = undefined;
    const steps = this.#announcements.list(committed);
    const nodes = committed
      .find("node", { by: "all" })
      .filter((it) => hasFeature(it, "pull-ahead"));
    if (nodes.length === 0 || (steps.length === 0 && !hasTasksToCome(committed))) {
      this.#replaceQueue([]);
      return [];
    }
    if (now < this.#startedAt + reconnectMsMax && nodes.some((it) => it.status.state === "UNKNOWN"))
      this.#requestPrediction(now + reconnectMs);
    this.#predictingSince = now;
    return [{ kind: "predict", steps }];
  }

  #takePrediction(prediction: Prediction | undefined, now: Millis): void {
    this.#restsUntil = now + restFactor * (now - (this.#predictingSince ?? now));
    this.#predictingSince = undefined;
    if (prediction?.isPartial) this.#requestPrediction(now + lookFurtherMs);
    if (prediction !== undefined) this.#replaceQueue(prediction.pulls);
  }

  #replaceQueue(pulls: readonly NeededPull[]): void {
    const keys = new Set(pulls.map(keyOf));
    this.#queue = pulls;
    this.#finished = new Map([...this.#finished].filter(([key]) => keys.has(key)));
  }

  #startPulls({ committed, now }: JobWorld): readonly PullAheadJob[] {
    const jobs: PullJob[] = [];
    const failed = [...this.#finished.values()].filter(({ hasFailed }) => hasFailed);
    const failures = Map.groupBy(failed, ({ source }) => source);
    this.#queue = this.#queue.filter((pull) => {
      const failureCount = failures.get(sourceOf(pull))?.length ?? 0;
      if (this.#finished.has(keyOf(pull)) || failureCount >= failuresPerImageMax) return false;
      if (!this.#hasRoomFor(pull)) return true;
      if (!this.#isNeeded(pull, committed)) return false;
      const job = { kind: "pull", pull } as const;
      this.#running.set(pull.task.nodeId, { job, cancelAt: now + pullMsMax });
      jobs.push(job);
      return false;
    });
    return jobs;
  }

  #hasRoomFor({ request, task }: NeededPull): boolean {
    if (this.#running.size >= pullsAheadMax || this.#running.has(task.nodeId)) return false;
    const pushed = [...this.#running.values()].filter(({ job }) =>
      isPushedImage(job.pull.request.image),
    );
    return !isPushedImage(request.image) || pushed.length < pushedPullsAheadMax;
  }

  #cancelUnneeded({ committed, now }: JobWorld): readonly PullAheadJob[] {
    return [...this.#running.values()].flatMap((running) => {
      const { cancelAt, job } = running;
      if (cancelAt === undefined || (now < cancelAt && this.#isNeeded(job.pull, committed)))
        return [];
      running.cancelAt = undefined;
      return [{ kind: "cancel", job } as const];
    });
  }

  #isNeeded(pull: NeededPull, view: ReadView): boolean {
    const { name } = pull.task.serviceAnnotations;
    const step = this.#announcements.list(view).find(({ spec }) => spec.annotations.name === name);
    return isStillNeeded(view, pull, step?.spec.task);
  }
}

/** New credentials or a forced update deserve another attempt. */
function sourceOf({ request, task }: NeededPull): string {
  return `${request.image} ${request.registryAuth} ${task.spec.forceUpdate}`;
}

function keyOf(pull: NeededPull): string {
  return `${pull.task.nodeId} ${sourceOf(pull)}`;
}
