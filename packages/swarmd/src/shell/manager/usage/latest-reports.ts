// Caches each node's latest usage, so that the load on the nodes does not grow with the number of clients.
import { getCodec } from "@swarmkit/proto";
import type { GetUsageResponse, Node } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { failedReport } from "../../../core/usage/node-reports.ts";
import { checkNode } from "../../../core/usage/plan-query.ts";
import type { CancelTimer } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { type FetchOptions, fetchReport, reportTimeoutMs, timedOutReport } from "./fetch-report.ts";

/** Less than the sampling interval, so that a client that polls at that interval gets every sample. */
const freshMs: Millis = 4000;
/** A report of up to this age is used if its refresh is still waiting at the deadline. */
const staleMsMax: Millis = 15_000;
/** How long a request waits for nodes that timed out the last time. */
const retryWaitMs: Millis = 250;
/** The cache is emptied after this long without a request. */
const idleMs: Millis = 60_000;
export const fetchesMax = 64;
/** Nodes that timed out have their own limit, so that they cannot hold up the others. */
const retriesMax = 32;

interface Entry {
  /** Undefined before the first response, and after a timeout. */
  report: GetUsageResponse | undefined;
  requestedMs: Millis;
  hasTimedOut: boolean;
  /** At most one per node, which bounds the queues. */
  refresh?: Promise<void> | undefined;
}

export class LatestReports {
  readonly #options: FetchOptions;
  readonly #entries = new Map<string, Entry>();
  readonly #fetches = new Semaphore(fetchesMax);
  readonly #retries = new Semaphore(retriesMax);
  #cancelTimer: CancelTimer | undefined;

  constructor(options: FetchOptions) {
    this.#options = options;
  }

  /** Returns a report for each node, within `reportTimeoutMs`. */
  async get(nodes: readonly Node[]): Promise<ReadonlyMap<Node, GetUsageResponse>> {
    const { clock } = this.#options;
    this.#cancelTimer?.();
    this.#cancelTimer = clock.setTimer(clock.now() + idleMs, () => this.clear());
    const entries = nodes.filter((node) => !checkNode(node)).map((node) => this.#refresh(node));
    await Promise.all([
      this.#wait(
        entries.filter(({ hasTimedOut }) => !hasTimedOut),
        reportTimeoutMs,
      ),
      this.#wait(
        entries.filter(({ hasTimedOut }) => hasTimedOut),
        retryWaitMs,
      ),
    ]);
    return new Map(nodes.map((node) => [node, this.#reportOf(node)]));
  }

  forget(nodeId: string): void {
    this.#entries.delete(nodeId);
  }

  clear(): void {
    this.#cancelTimer?.();
    this.#entries.clear();
  }

  #reportOf(node: Node): GetUsageResponse {
    const refusal = checkNode(node);
    if (refusal !== undefined) return failedReport(node.id, refusal.message);
    const { report, requestedMs = 0 } = this.#entries.get(node.id) ?? {};
    const isUsable = report !== undefined && this.#options.clock.now() - requestedMs <= staleMsMax;
    return isUsable ? report : timedOutReport(node);
  }

  #refresh(node: Node): Entry {
    const { clock } = this.#options;
    const now = clock.now();
    const entry: Entry = this.#entries.get(node.id) ?? {
      report: undefined,
      requestedMs: -Infinity,
      hasTimedOut: false,
    };
    this.#entries.set(node.id, entry);
    if (now - entry.requestedMs < freshMs) return entry;
    entry.refresh ??= (entry.hasTimedOut ? this.#retries : this.#fetches).run(async () => {
      const request = getCodec("GetUsageRequest").create({
        withNodes: true,
        withServices: true,
        withTasks: true,
      });
      const deadlineMs = clock.now() + reportTimeoutMs;
      entry.report = await fetchReport(this.#options, { node, request, endMs: 0, deadlineMs });
      entry.requestedMs = now;
      entry.hasTimedOut = entry.report === undefined;
      entry.refresh = undefined;
    });
    return entry;
  }

  async #wait(entries: readonly Entry[], limitMs: Millis): Promise<void> {
    const done = new AbortController();
    void Promise.all(entries.map(({ refresh }) => refresh)).then(() => done.abort());
    await pause(this.#options.clock, limitMs, done.signal);
  }
}
