// Brings the leader's knowledge of unused mounts up to date before it judges a change.
import type { UnusedData } from "@swarmkit/spec/admission";
import type { Millis } from "../../../core/lib/time.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { type CallNode, NodeVolumes } from "./node-volumes.ts";

const answerMsMax: Millis = 3000;

/** Returns the IDs of the nodes that have not reported in time. */
export async function requestReports(
  { callNode, clock }: { readonly callNode: CallNode; readonly clock: Clock },
  unused: readonly UnusedData[],
): Promise<readonly string[]> {
  const over = new AbortController();
  const silent = new Set(unused.map(({ node }) => node.id));
  const calls = unused
    .filter(({ node }) => node.status.state !== "DOWN")
    .map(async ({ name, node }) => {
      const volumes = new NodeVolumes(callNode, { nodeId: node.id, hostname: hostOf(node) });
      await volumes.ask({ volume: name, operation: "report" }, over.signal);
      silent.delete(node.id);
    });
  await waitAtMost(clock, answerMsMax, Promise.allSettled(calls));
  over.abort();
  return [...silent];
}
