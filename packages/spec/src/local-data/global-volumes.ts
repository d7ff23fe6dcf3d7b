// A global task has no choice of nodes, and uses its node's own volumes. With protection, it starts only on their data.

import type { Task } from "@swarmkit/proto/types";
import type { CopyRecord } from "../records/volume-copies.ts";
import type { SwarmState } from "../swarm-state.ts";
import { protectsPlace } from "./protection.ts";
import { findRole } from "./roles.ts";
import { formatDoubt } from "./task-moves.ts";
import { findCopy } from "./volume-index.ts";
import { findMount } from "./volume-locator.ts";
import { listVolumeMounts, slotOfService } from "./volume-mounts.ts";

/** Whether a protected global service has written to the copy, and would miss it on that node. */
export function isGlobalData(state: SwarmState, copy: CopyRecord): boolean {
  const service = state.get("service", copy.serviceId);
  if (service?.spec.global === undefined || !protectsPlace(state, service.spec)) return false;
  const hasFiles = copy.state === "current" && !copy.isUnused;
  const isMounted = findMount(slotOfService(service, 0), copy.name)?.isWritable === true;
  return hasFiles && isMounted && state.get("node", copy.nodeId) !== undefined;
}

/** Returns the copies on which a global task must start. */
export function listGlobalCopies(state: SwarmState, task: Task): readonly CopyRecord[] {
  return listVolumeMounts(task)
    .filter((it) => it.isWritable && findRole(state, task, { ...it, kind: "volume" }) !== "scratch")
    .flatMap(({ name }) => findCopy(state, name, task.nodeId) ?? [])
    .filter((it) => task.jobIteration === undefined && isGlobalData(state, it));
}

/** Returns why a global task must wait, if one of its volumes has disappeared from its node. */
export function describeMissingCopy(state: SwarmState, task: Task): string | undefined {
  const copy = listGlobalCopies(state, task).find(({ presence }) => presence === "missing");
  return copy && formatDoubt(copy.name, `it has been removed from ${copy.hostname}`);
}
