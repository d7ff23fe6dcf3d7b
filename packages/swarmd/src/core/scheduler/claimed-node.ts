// Keeps a task that could run anywhere from taking the place or the data of a replica that needs one particular node.
import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import { cacheByIdentity } from "@swarmkit/spec/swarm-state";
import { findDataHome } from "../local-data/data-home.ts";
import type { VolumeLocator } from "../local-data/volume-locator.ts";
import { type Filter, judge } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";
import type { NodeSet } from "./node-set.ts";
import { listVolumePreferences } from "./volume-preferences.ts";

interface Claim {
  readonly taskId: string;
  readonly nodeId: string;
}

/**
 * Returns a node that the task must wait for. A replica that has been refused may keep its claim for long, so the task
 * then waits only if no other node is as good, and otherwise relies on `avoidClaimedNodes`.
 */
export function findClaimedNode(
  task: Task,
  locator: VolumeLocator,
  nodes: Pick<NodeSet, "get" | "values">,
  filters: readonly Filter[],
): { readonly node: NodeInfo; readonly isBrief: boolean } | undefined {
  const rivals = findRivals(task, locator);
  const suits = (node: NodeInfo): boolean => judge(filters, node) === undefined;
  const claimed: NodeInfo[] = [];
  for (const [nodeId, rival] of rivals) {
    const node = nodes.get(nodeId);
    if (node === undefined || rival.slot === task.slot || !suits(node)) continue;
    if (rival.status.err === "") return { node, isBrief: true };
    claimed.push(node);
  }
  if (claimed.length === 0) return undefined;
  const preferences = listVolumePreferences(task, locator);
  const free = [...nodes.values()].filter((it) => !rivals.has(it.id) && suits(it));
  const node = claimed.find((candidate) => {
    const met = preferences.filter((it) => it.passes(candidate));
    return free.every((it) => judge(met, it) !== undefined);
  });
  return node && { node, isBrief: false };
}

export function avoidClaimedNodes(task: Task, locator: VolumeLocator): readonly Filter[] {
  const rivals = findRivals(task, locator);
  if (rivals.size === 0) return [];
  return [{ isStatic: true, reason: "unavailable", passes: ({ id }) => !rivals.has(id) }];
}

/** Returns the service's unassigned tasks, by the nodes that have their data. */
function findRivals({ serviceId, spec }: Task, locator: VolumeLocator): ReadonlyMap<string, Task> {
  const rivals = new Map<string, Task>();
  if (!spec.container?.mounts.length) return rivals;
  for (const { nodeId, taskId } of listClaims(locator, serviceId)) {
    const rival = locator.view.get("task", taskId);
    if (rival?.nodeId === "") rivals.set(nodeId, rival);
  }
  return rivals;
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
        return home && !home.doubt ? { taskId: it.id, nodeId: home.nodeId } : [];
      });
  known.set(serviceId, claims);
  return claims;
}
