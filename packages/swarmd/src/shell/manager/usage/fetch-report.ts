// Fetches usage reports from nodes, over exchanges.
import { getCodec } from "@swarmkit/proto";
import type { GetUsageRequest, GetUsageResponse, Node } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { acceptReport, describeFailure, failedReport } from "../../../core/usage/node-reports.ts";
import { usagePathPrefix } from "../../../core/usage/usage.ts";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { readBody } from "../../base/net/read-body.ts";
import type { CallNode } from "../local-data/node-volumes.ts";
import type { StoreClient } from "../store/store-client.ts";

export const reportTimeoutMs: Millis = 3000;
const reportBytesMax = 2 * 1024 * 1024;

export interface FetchOptions {
  readonly store: Pick<StoreClient, "view">;
  readonly clock: Clock;
  readonly callNode: CallNode;
}

export interface ReportQuery {
  readonly node: Node;
  readonly request: GetUsageRequest;
  readonly endMs: Millis;
  readonly deadlineMs: Millis;
}

/** Returns undefined at the deadline. Any other failure becomes a report that states the reason. */
export async function fetchReport(
  { callNode, clock, store }: FetchOptions,
  { deadlineMs, endMs, node, request }: ReportQuery,
): Promise<GetUsageResponse | undefined> {
  if (clock.now() >= deadlineMs) return undefined;
  const abort = new AbortController();
  const cancelTimer = clock.setTimer(deadlineMs, () => abort.abort());
  try {
    const query = Buffer.from(getCodec("GetUsageRequest").encode(request)).toString("base64url");
    const call = { method: "GET", path: usagePathPrefix + query, headers: {} };
    const { body } = await callNode(node.id, call, abort.signal);
    const bytes = await readBody(body, reportBytesMax);
    // An aborted body ends without an error.
    abort.signal.throwIfAborted();
    const report = getCodec("GetUsageResponse").decode(bytes);
    return acceptReport(report, { node, request, endMs, view: store.view() });
  } catch (error) {
    if (abort.signal.aborted) return undefined;
    const reason = `did not report its usage: ${messageOf(error)}`;
    return failedReport(node.id, describeFailure(node, reason));
  } finally {
    cancelTimer();
  }
}

export function timedOutReport(node: Node): GetUsageResponse {
  const reason = `did not report its usage within ${reportTimeoutMs / 1000} s`;
  return failedReport(node.id, describeFailure(node, reason));
}
