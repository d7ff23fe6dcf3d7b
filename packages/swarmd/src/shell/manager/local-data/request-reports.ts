// Brings the leader's knowledge of unused mounts and new paths up to date before it judges a change.
import type { NewPath, PathAnswer, UnusedData } from "@swarmkit/spec/admission";
import { hasFeature } from "@swarmkit/spec/policies";
import type { Millis } from "../../../core/lib/time.ts";
import { canAnswer, classify } from "../../../core/local-data/path-surveyor.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { type CallNode, NodeVolumes } from "./node-volumes.ts";
import { inspectOnNodes } from "./survey-paths.ts";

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

/** Omits the nodes that have not answered in time. If none has, the path gets one answer without a node. */
export async function inspectPaths(
  link: { readonly callNode: CallNode; readonly clock: Clock },
  paths: readonly NewPath[],
): Promise<readonly PathAnswer[]> {
  const { signal } = new AbortController();
  const surveys = paths.map(async ({ nodes: all, path }): Promise<readonly PathAnswer[]> => {
    const nodes = all.filter(canAnswer);
    const [, name = path, subpath] = /^([^/]+)\/(.*)$/s.exec(path) ?? [];
    const answers = await inspectOnNodes(link, { name, subpath, nodes, answerMsMax }, signal);
    if (answers.size === 0 && all.some((it) => hasFeature(it, "host-paths")))
      return [{ path, nodeId: "", files: "unknown" }];
    return [...answers].map(([nodeId, it]) => ({
      path,
      nodeId,
      files: classify(it),
      hasFiles: it.hasFiles && !it.isEmptyFile,
      identity: it.identity,
      exportPath: it.exportPath,
    }));
  });
  return (await Promise.all(surveys)).flat();
}
