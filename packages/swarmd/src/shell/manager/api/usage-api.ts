// Answers usage requests on the leader, for clients and the autoscaler. See docs/inside/logs.md.
import { getCodec } from "@swarmkit/proto";
import type { GetUsageRequest, GetUsageResponse, Node } from "@swarmkit/proto/types";
import { notLeading } from "../../../core/engine-exchange/refusals.ts";
import type { Load } from "../../../core/lib/load.ts";
import { type Refusal, refuse } from "../../../core/lib/outcome.ts";
import type { Commit } from "../../../core/store/types.ts";
import { filterReport, mergeReports } from "../../../core/usage/node-reports.ts";
import {
  checkRequest,
  checkRows,
  chooseStep,
  countRows,
  selectNodes,
} from "../../../core/usage/plan-query.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { Semaphore } from "../../base/semaphore.ts";
import {
  type FetchOptions,
  fetchReport,
  reportTimeoutMs,
  timedOutReport,
} from "../usage/fetch-report.ts";
import { fetchesMax, LatestReports } from "../usage/latest-reports.ts";

export const historyRequestsMax = 32;

const tooManyRequests = refuse(
  "resource-exhausted",
  `${historyRequestsMax} requests for usage history are in progress: try again when some have finished`,
);

export class UsageApi {
  readonly #options: FetchOptions;
  readonly #latest: LatestReports;
  readonly #historyFetches = new Semaphore(fetchesMax);
  #historyRequests = 0;
  #isLeading = false;

  constructor(options: FetchOptions) {
    this.#options = options;
    this.#latest = new LatestReports(options);
  }

  get loads(): readonly Load[] {
    const load = {
      name: "usage-history-requests",
      used: this.#historyRequests,
      max: historyRequestsMax,
    };
    return this.#isLeading ? [load] : [];
  }

  start(): void {
    this.#isLeading = true;
  }

  handle({ events }: Commit): void {
    for (const { kind, object, table } of events) {
      if (table === "node" && kind === "remove") this.#latest.forget(object.id);
    }
  }

  stop(): void {
    this.#isLeading = false;
    this.#latest.clear();
  }

  /** Implements Usage.GetUsage. Throws a `RefusalError`. */
  async get(fields: Partial<GetUsageRequest>): Promise<GetUsageResponse> {
    const request = getCodec("GetUsageRequest").create(fields);
    this.#check(checkRequest(request));
    const response = await (request.historySeconds > 0
      ? this.#getHistory(request)
      : this.#getLatest(request));
    this.#check(checkRows(countRows(response)));
    return response;
  }

  async #getLatest(request: GetUsageRequest): Promise<GetUsageResponse> {
    const reports = await this.#latest.get(selectNodes(request, this.#options.store.view()));
    const serviceIds = new Set(request.serviceIds);
    return mergeReports(
      [...reports.values()].map((report) => filterReport(report, request, serviceIds)),
      0,
    );
  }

  async #getHistory(request: GetUsageRequest): Promise<GetUsageResponse> {
    if (this.#historyRequests >= historyRequestsMax) this.#check(tooManyRequests);
    this.#historyRequests += 1;
    try {
      const matches = await this.#findRows(request);
      const rows = matches.reduce((sum, [, report]) => sum + countRows(report), 0);
      this.#check(checkRows(rows));
      const stepSeconds = chooseStep(request, rows);
      const endMs = Math.floor(this.#options.clock.now());
      const serviceIds = new Set(request.serviceIds);
      const reports = matches.map(async ([node, latest]) => {
        if (countRows(latest) === 0) return latest;
        const own = { ...request, nodeIds: [], stepSeconds, withNodes: latest.nodes.length > 0 };
        const query = { node, request: own, endMs, deadlineMs: endMs + reportTimeoutMs };
        const report = await this.#historyFetches.run(() => fetchReport(this.#options, query));
        return filterReport(report ?? timedOutReport(node), own, serviceIds);
      });
      return mergeReports(await Promise.all(reports), stepSeconds);
    } finally {
      this.#historyRequests -= 1;
    }
  }

  /** A node can have the history of a service that it no longer runs, which only its latest report shows. */
  async #findRows(
    request: GetUsageRequest,
  ): Promise<readonly (readonly [Node, GetUsageResponse])[]> {
    const view = this.#options.store.view();
    const selected = new Set(selectNodes(request, view));
    const asked = request.withServices
      ? selectNodes({ ...request, serviceIds: [] }, view)
      : [...selected];
    const serviceIds = new Set(request.serviceIds);
    return [...(await this.#latest.get(asked))].map(([node, latest]) => {
      const report = filterReport(latest, request, serviceIds);
      return [node, selected.has(node) ? report : { ...report, nodes: [], unavailable: [] }];
    });
  }

  #check(refusal: Refusal | undefined): void {
    if (!this.#isLeading) unwrap(notLeading);
    if (refusal !== undefined) unwrap(refusal);
  }
}
