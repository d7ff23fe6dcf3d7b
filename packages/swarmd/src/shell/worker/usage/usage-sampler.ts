// Samples the usage of this node and its tasks, with or without a manager, and reports it on request.
import { getCodec } from "@swarmkit/proto";
import type { GetUsageRequest, GetUsageResponse, Task } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { failedReport } from "../../../core/usage/node-reports.ts";
import { UsageRecorder, type UsageSummary } from "../../../core/usage/usage-recorder.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { waitAtMost } from "../../base/pause.ts";
import { type ProbePace, restAfterMs, roundMs } from "../agent/probe-pace.ts";
import type { Executor } from "../executor/port.ts";
import { readHostUsage } from "./host-usage.ts";

/** How long a request waits for a sample. The leader waits three times as long for the response. */
const refreshMsMax: Millis = 1000;
/** Older figures are withheld, so that nothing acts on them. */
const sampleAgeMsMax: Millis = 3 * roundMs;

export interface UsageSamplerOptions {
  readonly executor: Pick<Executor, "readUsage" | "dataDirectories">;
  /** The agent's tasks, including those that it resumed after a restart. */
  readonly tasks: () => readonly Task[];
  readonly stateDir: string;
  readonly pace: ProbePace;
  readonly clock: Clock;
  readonly log: Logger;
}

export class UsageSampler {
  readonly #options: UsageSamplerOptions;
  readonly #recorder = new UsageRecorder();
  readonly #stopping = new AbortController();
  #sampling: Promise<void> | undefined;
  /** The round of the last attempt to sample. */
  #round = -1;
  #sampledMs: Millis = 0;
  #requestedMs: Millis = -Infinity;
  /** Why tasks were not read in the last two samples. A rate needs both. */
  #problems: readonly (string | undefined)[] = [];

  constructor(options: UsageSamplerOptions) {
    this.#options = options;
  }

  start(): void {
    void this.#run();
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Serves the leader's exchange, given its query string. Rejects if that is malformed. */
  async serve(query: string): Promise<Uint8Array> {
    const request = getCodec("GetUsageRequest").decode(Buffer.from(query, "base64url"));
    return getCodec("GetUsageResponse").encode(await this.report(request));
  }

  /** The leader puts the node's name in front of a reason. */
  async report(request: GetUsageRequest): Promise<GetUsageResponse> {
    await this.#refresh();
    const report = this.#recorder.report(request);
    if (report === undefined)
      return failedReport("", "has just started: try again in a few seconds");
    if (this.#isStale)
      return failedReport("", `has taken no sample for ${sampleAgeMsMax / 1000} s`);
    const reason = this.#problems.find((problem) => problem !== undefined);
    return reason === undefined ? report : { ...report, unavailable: [{ nodeId: "", reason }] };
  }

  async summarize(): Promise<UsageSummary | undefined> {
    await this.#refresh();
    return this.#isStale ? undefined : this.#recorder.summarize();
  }

  get #isStale(): boolean {
    return this.#options.clock.now() - this.#sampledMs > sampleAgeMsMax;
  }

  /** A node at rest takes a sample for the first request, so that figures are never older than a round. */
  async #refresh(): Promise<void> {
    const { clock, pace } = this.#options;
    pace.wake();
    if (this.#round >= 0 && clock.now() - this.#sampledMs > roundMs)
      await waitAtMost(clock, refreshMsMax, this.#sampleOnce());
    // Only later samples ask the engine, which can take longer than a request waits.
    this.#requestedMs = clock.now();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      await this.#sampleOnce();
      await this.#options.pace.next(signal);
    }
  }

  /** Takes at most one sample in a round, and one at a time. */
  async #sampleOnce(): Promise<void> {
    const { log, pace } = this.#options;
    if (this.#sampling === undefined && pace.round > this.#round) {
      this.#round = pace.round;
      this.#sampling = this.#sample(this.#round)
        .catch((error) => log.warn("cannot sample resource usage", { error: String(error) }))
        .finally(() => {
          this.#sampling = undefined;
        });
    }
    await this.#sampling;
  }

  async #sample(round: number): Promise<void> {
    const { clock, executor, stateDir } = this.#options;
    const host = await readHostUsage([...(executor.dataDirectories ?? []), stateDir], clock);
    const tasks = this.#options
      .tasks()
      .filter(({ status }) => status.state === "RUNNING" && status.container !== undefined);
    const isWatched = clock.now() - this.#requestedMs < restAfterMs;
    const readings = await executor.readUsage?.(tasks, isWatched);
    this.#recorder.record(round, { ...host, tasks, counters: readings?.counters ?? new Map() });
    this.#problems = [readings?.problem, this.#problems[0]];
    this.#sampledMs = clock.now();
  }
}
