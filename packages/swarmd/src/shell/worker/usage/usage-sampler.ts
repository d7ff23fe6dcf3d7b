// Samples the usage of this node and its tasks, with or without a manager, and reports it on request.
import { getCodec } from "@swarmkit/proto";
import type { GetUsageRequest, GetUsageResponse, Task } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { failedReport } from "../../../core/usage/node-reports.ts";
import { sampleSeconds } from "../../../core/usage/usage.ts";
import { UsageRecorder, type UsageSummary } from "../../../core/usage/usage-recorder.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import type { Executor } from "../executor/port.ts";
import { readHostUsage } from "./host-usage.ts";

const intervalMs: Millis = sampleSeconds * 1000;
/** How long a request keeps costly sampling going. It spans Prometheus's default scrape interval. */
export const watchedMs: Millis = 120_000;
/** Older figures are withheld, so that nothing acts on them. */
const sampleAgeMsMax: Millis = 3 * intervalMs;

export interface UsageSamplerOptions {
  readonly executor: Pick<Executor, "readUsage" | "dataDirectories">;
  /** The agent's tasks, including those that it resumed after a restart. */
  readonly tasks: () => readonly Task[];
  readonly stateDir: string;
  readonly clock: Clock;
  readonly log: Logger;
}

export class UsageSampler {
  readonly #options: UsageSamplerOptions;
  readonly #recorder = new UsageRecorder();
  #cancelTimer: CancelTimer | undefined;
  #isStopped = false;
  #startMs: Millis = 0;
  #sampledMs: Millis = 0;
  #requestedMs: Millis = -Infinity;
  /** Why tasks were not read in the last two rounds. A rate needs both. */
  #problems: readonly (string | undefined)[] = [];

  constructor(options: UsageSamplerOptions) {
    this.#options = options;
  }

  start(): void {
    this.#startMs = this.#options.clock.now();
    void this.#run(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
  }

  /** Serves the leader's exchange, given its query string. Throws if that is malformed. */
  serve(query: string): Uint8Array {
    const request = getCodec("GetUsageRequest").decode(Buffer.from(query, "base64url"));
    return getCodec("GetUsageResponse").encode(this.report(request));
  }

  /** The leader puts the node's name in front of a reason. */
  report(request: GetUsageRequest): GetUsageResponse {
    this.#requestedMs = this.#options.clock.now();
    const report = this.#recorder.report(request);
    if (report === undefined)
      return failedReport("", "has just started: try again in a few seconds");
    if (this.#isStale)
      return failedReport("", `has taken no sample for ${sampleAgeMsMax / 1000} s`);
    const reason = this.#problems.find((problem) => problem !== undefined);
    return reason === undefined ? report : { ...report, unavailable: [{ nodeId: "", reason }] };
  }

  summarize(): UsageSummary | undefined {
    this.#requestedMs = this.#options.clock.now();
    return this.#isStale ? undefined : this.#recorder.summarize();
  }

  get #isStale(): boolean {
    return this.#options.clock.now() - this.#sampledMs > sampleAgeMsMax;
  }

  async #run(planned: number): Promise<void> {
    const { clock, log } = this.#options;
    // Rounds that a stalled process has missed are skipped.
    const round = Math.max(planned, Math.round((clock.now() - this.#startMs) / intervalMs));
    try {
      await this.#sample(round);
    } catch (error) {
      log.warn("cannot sample resource usage", { error: String(error) });
    }
    if (this.#isStopped) return;
    const next = round + 1;
    this.#cancelTimer = clock.setTimer(
      this.#startMs + next * intervalMs,
      () => void this.#run(next),
    );
  }

  async #sample(round: number): Promise<void> {
    const { clock, executor, stateDir } = this.#options;
    const host = await readHostUsage([...(executor.dataDirectories ?? []), stateDir], clock);
    const tasks = this.#options
      .tasks()
      .filter(({ status }) => status.state === "RUNNING" && status.container !== undefined);
    const isWatched = clock.now() - this.#requestedMs < watchedMs;
    const readings = await executor.readUsage?.(tasks, isWatched);
    this.#recorder.record(round, { ...host, tasks, counters: readings?.counters ?? new Map() });
    this.#problems = [readings?.problem, this.#problems[0]];
    this.#sampledMs = clock.now();
  }
}
