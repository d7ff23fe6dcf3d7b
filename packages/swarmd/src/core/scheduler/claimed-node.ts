// Keeps a task that could run anywhere from taking the place or the data of a replica that needs one particular node.
import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import { cacheByIdentity } from "@swarmkit/spec/swarm-state";
import { findDataHome, listEarlierWriters } from "../local-data/data-home.ts";
import type { VolumeLocator } from "../local-data/volume-locator.ts";
import { type Filter, judge } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";
import type { NodeSet } from "./node-set.ts";

interface Claim {
  readonly taskId: string;
  readonly nodeId: string;
}

/**
 * Returns a node that suits the task, but has the data of another replica that is about to be assigned. A replica that
 * has been refused does not count, because its wait may never end, unless it only waits for a removed service's task.
 */
export function findClaimedNode(
  task: Task,
  locator: VolumeLocator,
  nodes: Pick<NodeSet, "get">,
  filters: readonly Filter[],
): NodeInfo | undefined {
  const { view } = locator;
  for (const { nodeId, taskId } of listClaims(locator, task.serviceId)) {
    const [rival, node] = [view.get("task", taskId), nodes.get(nodeId)];
    if (rival?.nodeId !== "" || rival.slot === task.slot || node === undefined) continue;
    const isDue = rival.status.err === "" || listEarlierWriters(view, rival, nodeId).length > 0;
    if (isDue && judge(filters, node) === undefined) return node;
  }
  return undefined;
}

/** By service. A locator lasts for one scheduling pass. */
const claimsOfPass = cacheByIdentity((_: VolumeLocator) => new Map<string, readonly Claim[]>());

function listClaims(locator: VolumeLocator, serviceId: string): readonly Claim[] {
  const known = claimsOfPass(locator);
  const claims =
    known.get(serviceId) ??
    locator.view
      .find("task", { by: "service", serviceId })
      .filter((it) => it.nodeId === "" && isWanted(it) && moveMarkerOf(it) !== "planned")
      .flatMap((it) => {
        const home = findDataHome(locator, it);
        return home === undefined ? [] : { taskId: it.id, nodeId: home.nodeId };
      });
  known.set(serviceId, claims);
  return claims;
}
