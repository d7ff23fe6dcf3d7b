// Only its node knows the volumes of a running task's image, and until the leader has stored them, it would replace the
// task on any node. A request that turns protection on therefore ends only once those nodes have reported.
import type { Node, Service } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { canKeepVolumes, keepsAnonymousVolumes } from "@swarmkit/spec/data-model";
import { nameSome } from "@swarmkit/spec/parse";
import type { Need } from "../../../core/control/context.ts";
import { type Refusal, refuse } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { reportVolume } from "../../../core/local-data/volume-request.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import type { ReadView } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { pause, waitAtMost } from "../../base/pause.ts";
import { type CallNode, NodeVolumes } from "./node-volumes.ts";

/** A node creates containers that guard each volume from a prune, which takes seconds. swarmctl waits for 60 s. */
const answerMsMax: Millis = 45_000;
const retryDelayMs: Millis = 500;
/** The IDs travel in a URL. */
const tasksPerCall = 100;

export interface KeepingNode {
  readonly node: Node;
  readonly taskIds: readonly string[];
}

/** Returns the IDs of the services whose protection the request could turn on. */
export function listUnprotected(view: ReadView, need: Need | undefined): readonly string[] {
  return listAffected(view, need)
    .filter(({ spec }) => !keepsAnonymousVolumes(view, spec))
    .map(({ id }) => id);
}

function listAffected(view: ReadView, need: Need | undefined): readonly Service[] {
  if (need?.kind === "root") return view.find("service", { by: "all" });
  const steps = need?.kind === "steps" ? need.request.changes : [];
  return (need?.kind === "change" ? [need.change] : steps).flatMap((change) => {
    const request = change.updateService ?? change.restoreService;
    return (request && view.get("service", request.serviceId)) ?? [];
  });
}

/** Returns the nodes with tasks of those services that are protected now. One that is down was a risk of the change. */
export function listKeepingNodes(
  view: ReadView,
  serviceIds: readonly string[],
): readonly KeepingNode[] {
  const tasks = serviceIds
    .flatMap((id) => view.get("service", id) ?? [])
    .filter(({ spec }) => keepsAnonymousVolumes(view, spec))
    .flatMap(({ id }) => view.find("task", { by: "service", serviceId: id }))
    .filter(isWanted);
  return [...Map.groupBy(tasks, ({ nodeId }) => nodeId)].flatMap(([nodeId, own]) => {
    const node = view.get("node", nodeId);
    return node?.status.state === "READY" && canKeepVolumes(node)
      ? { node, taskIds: own.map(({ id }) => id) }
      : [];
  });
}

/** Returns an error if a node has not reported in time. The change stays stored. */
export async function awaitProtection(
  { callNode, clock }: { readonly callNode: CallNode; readonly clock: Clock },
  nodes: readonly KeepingNode[],
): Promise<Refusal | undefined> {
  const over = new AbortController();
  const silent = new Set(nodes.map(({ node }) => node));
  const calls = nodes.map(async ({ node, taskIds }) => {
    const volumes = new NodeVolumes(callNode, { nodeId: node.id, hostname: hostOf(node) });
    for (let done = 0; done < taskIds.length && !over.signal.aborted;) {
      const query = { keeps: taskIds.slice(done, done + tasksPerCall) };
      try {
        await volumes.ask({ volume: reportVolume, operation: "report", query }, over.signal);
        done += tasksPerCall;
      } catch {
        await pause(clock, retryDelayMs, over.signal);
      }
    }
    if (!over.signal.aborted) silent.delete(node);
  });
  await waitAtMost(clock, answerMsMax, Promise.all(calls));
  over.abort();
  if (silent.size === 0) return undefined;
  return refuse(
    "failed-precondition",
    `the change is stored, but the volumes of the images on ${nameSome([...silent].map(hostOf))} have not been reported yet; do not restart, move or drain the replicas there until 'swarmctl volume ls --local' lists their volumes`,
  );
}
