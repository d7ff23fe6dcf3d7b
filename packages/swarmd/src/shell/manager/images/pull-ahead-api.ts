// Runs the leader's pulls ahead, and takes the announcements of deployments.
import { Readable } from "node:stream";
import type { AnnounceChangesRequest, TaskSpec } from "@swarmkit/proto/types";
import { transactionChangesMax } from "@swarmkit/spec/deployments";
import type { IdSource } from "../../../core/lib/ids.ts";
import { type Outcome, refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Principal } from "../../../core/model/principal.ts";
import { type PullOutcome, pullAheadPath, pullStatuses } from "../../../core/model/pull-request.ts";
import type { PlanStep } from "../../../core/plan/plan-request.ts";
import { findWrittenSpec } from "../../../core/pull-ahead/announcements.ts";
import type { NeededPull } from "../../../core/pull-ahead/needed-pulls.ts";
import { type Prediction, predictPulls } from "../../../core/pull-ahead/predict-pulls.ts";
import {
  type PullAheadJob,
  type PullAheadResult,
  PullPlanner,
} from "../../../core/pull-ahead/pull-planner.ts";
import type { Commit } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { readBody } from "../../base/net/read-body.ts";
import { runInSlices } from "../../base/take-turn.ts";
import type { ControlApi } from "../api/control-api.ts";
import { JobRunner } from "../leader/job-runner.ts";
import type { CallNode } from "../local-data/node-volumes.ts";
import type { StoreClient } from "../store/store-client.ts";

const predictionMsMax: Millis = 10_000;
const responseBytesMax = 64 * 1024;

export interface PullAheadOptions {
  readonly store: Pick<StoreClient, "batch" | "fork" | "view">;
  readonly callNode: CallNode;
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly log: Logger;
}

export class PullAheadApi {
  readonly #options: PullAheadOptions;
  readonly #runner: JobRunner<PullAheadJob, PullAheadResult>;
  readonly #cancellations = new WeakMap<PullAheadJob, AbortController>();
  /** Undefined unless this manager is the leader. */
  #planner: PullPlanner | undefined;

  constructor(options: PullAheadOptions) {
    this.#options = options;
    const createPlanner = (): PullPlanner => {
      this.#planner = new PullPlanner();
      return this.#planner;
    };
    this.#runner = new JobRunner(options, createPlanner, (job, signal) =>
      this.#perform(job, signal),
    );
  }

  start(): void {
    this.#runner.start();
  }

  handle(commit: Commit): void {
    this.#runner.handle(commit);
  }

  stop(): void {
    this.#planner = undefined;
    this.#runner.stop();
  }

  /** Returns the image that the node has been asked to pull, if any. */
  findImage(nodeId: string): string | undefined {
    return this.#planner?.findImage(nodeId);
  }

  listAnnounced(): readonly TaskSpec[] {
    return this.#planner?.listAnnounced(this.#options.store.view()) ?? [];
  }

  async announce(
    { changes, stack }: AnnounceChangesRequest,
    control: Pick<ControlApi, "contextFor" | "tryChanges">,
    principal: Principal,
  ): Promise<Outcome<object>> {
    const { clock, store } = this.#options;
    if (changes.length > transactionChangesMax || !changes.every(findWrittenSpec)) {
      const allowed = `at most ${transactionChangesMax} changes, which create or update services`;
      return refuse("invalid-argument", `an announcement can have ${allowed}`);
    }
    const tried = await control.tryChanges(changes, principal, { isDryRun: false });
    if (!tried.ok) return tried;
    const steps: PlanStep[] = [];
    for (const [index, change] of tried.value.changes.entries()) {
      if (!tried.value.refusals.some((refusal) => refusal.index === index))
        steps.push({ change, context: await control.contextFor(change) });
    }
    this.#planner?.announce(store.view(), stack, steps, clock.now());
    this.#runner.wake();
    return succeed({});
  }

  async #perform(job: PullAheadJob, term: AbortSignal): Promise<PullAheadResult> {
    if (job.kind === "predict") return { prediction: await this.#predict(job.steps, term) };
    if (job.kind === "cancel") {
      this.#cancellations.get(job.job)?.abort();
      return {};
    }
    const canceled = new AbortController();
    this.#cancellations.set(job, canceled);
    return { outcome: await this.#pull(job.pull, AbortSignal.any([term, canceled.signal])) };
  }

  async #predict(steps: readonly PlanStep[], signal: AbortSignal): Promise<Prediction | undefined> {
    const { clock, ids, log, store } = this.#options;
    const fork = await store.fork();
    if (!fork.ok) return undefined;
    const now = clock.now();
    const isOverdue = (): boolean => clock.now() >= now + predictionMsMax;
    try {
      return await runInSlices(predictPulls(fork.value, { ids, now, steps, isOverdue }), signal);
    } catch (error) {
      // The plan has run on a copy, so a violated invariant has damaged nothing.
      log.warn("cannot predict which images the nodes will need", { error: messageOf(error) });
      return undefined;
    }
  }

  async #pull({ request, task }: NeededPull, signal: AbortSignal): Promise<PullOutcome> {
    const { callNode, log } = this.#options;
    const body = Readable.from([Buffer.from(JSON.stringify(request))]);
    try {
      const call = { method: "POST", path: pullAheadPath, headers: {}, body };
      const reply = await callNode(task.nodeId, call, signal);
      await readBody(reply.body, responseBytesMax);
      if (reply.status === pullStatuses.failed) return "failed";
      return reply.status === pullStatuses.pulled ? "pulled" : "skipped";
    } catch (error) {
      log.debug("a pull ahead was interrupted", { node: task.nodeId, error: messageOf(error) });
      return "skipped";
    }
  }
}
