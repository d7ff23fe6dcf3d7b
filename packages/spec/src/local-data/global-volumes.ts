// A global task has no choice of nodes, and uses its node's own volumes. With protection, it starts only on their data.

import type { Mount, ServiceSpec, Task } from "@swarmkit/proto/types";
import { readLabel, taskMarkers } from "../labels.ts";
import { nameSome } from "../parse/name-some.ts";
import { type CopyRecord, isUnusedCopy } from "../records/volume-copies.ts";
import { isGlobal } from "../service-mode.ts";
import type { SwarmState } from "../swarm-state.ts";
import { nodeName } from "../text/names.ts";
import { newestFirst } from "../text/time.ts";
import { isLocalVolume } from "./local-volumes.ts";
import { protectsPlace, roleOf } from "./protection.ts";
import { findRole } from "./roles.ts";
import { formatDoubt, lackedFilesDoubt, readAwaitedVolume } from "./task-moves.ts";
import { currentOf, currentOn, findCopy, listCopies } from "./volume-index.ts";
import { findMount, sharersOf } from "./volume-locator.ts";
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
  const given = listGivenVolumes(state, task).map(({ name }) => name);
  const written = listVolumeMounts(task)
    .filter((it) => it.isWritable && findRole(state, task, { ...it, kind: "volume" }) !== "scratch")
    .filter(({ name }) => !given.includes(name))
    .flatMap(({ name }) => findCopy(state, name, task.nodeId) ?? [])
    .filter((it) => task.jobIteration === undefined && isGlobalData(state, it));
  return [...written, ...given.flatMap((name) => findOwnCopy(state, name, task.nodeId) ?? [])];
}

/** Returns why a global task must wait, if one of its volumes has disappeared from its node. */
export function describeMissingCopy(state: SwarmState, task: Task): string | undefined {
  const copy = listGlobalCopies(state, task).find(({ presence }) => presence === "missing");
  return copy && formatDoubt(copy.name, `it has been removed from ${copy.hostname}`);
}

/** Returns why a global task must wait, if only other nodes have been given the files of one of its volumes. */
export function describeLackedFiles(state: SwarmState, task: Task): string | undefined {
  const lacked = listGivenVolumes(state, task).find(
    ({ name }) =>
      findOwnCopy(state, name, task.nodeId) === undefined &&
      !listCopies(state, name).some(({ splitFor }) => splitFor?.includes(task.serviceId)) &&
      !hasRunWithout(state, task, name),
  );
  const node = lacked && state.get("node", task.nodeId);
  if (!lacked || !node) return undefined;
  const hosts = nameSome(lacked.copies.map(({ hostname }) => hostname).sort());
  return formatDoubt(lacked.name, nodeName(node) + lackedFilesDoubt + hosts);
}

/**
 * Returns the copies with files of a protected global service's volume, if the user has imported one of them.
 * Once a task has created data on its node, each node has its own. Files that the swarm has merely found on a node may be
 * that node's logs or state.
 */
export function listGivenCopies(
  state: SwarmState,
  spec: ServiceSpec,
  mount: Mount,
): readonly CopyRecord[] {
  if (!spec.global || !isLocalVolume(mount) || !protectsPlace(state, spec)) return [];
  if (roleOf(spec, mount) === "scratch") return [];
  const copies = currentOf(state, mount.source)
    .flatMap(({ onNodes }) => onNodes)
    .filter((it) => it.state === "current" && !isUnusedCopy(it) && state.get("node", it.nodeId));
  const isGiven = ({ isPerNode, serviceId, writer }: CopyRecord): boolean => {
    const user = state.get("service", serviceId);
    return !isPerNode && writer === "" && (user === undefined || user.spec.global !== undefined);
  };
  return copies.some((it) => it.isImported) && copies.every(isGiven) ? copies : [];
}

/** Whether choosing the node's empty volume only lets global tasks start there, so that the other nodes keep their files. */
export function addsEmptyCopy(state: SwarmState, name: string, nodeId: string): boolean {
  const specs = sharersOf(state, name).map(({ service }) => service.spec);
  const isGiven = specs.some((spec) =>
    spec.task.container?.mounts.some(
      (it) => it.source === name && listGivenCopies(state, spec, it).length > 0,
    ),
  );
  const tasks = state.find("task", { by: "node", nodeId });
  return isGiven && (specs.every(isGlobal) || tasks.some((it) => readAwaitedVolume(it) === name));
}

function listGivenVolumes(
  state: SwarmState,
  { serviceId, spec: own }: Task,
): readonly { readonly name: string; readonly copies: readonly CopyRecord[] }[] {
  const spec = state.get("service", serviceId)?.spec;
  return (own.container?.mounts ?? [])
    .map((it) => ({ name: it.source, copies: spec ? listGivenCopies(state, spec, it) : [] }))
    .filter(({ copies }) => copies.length > 0);
}

/** Includes a copy that has disappeared under its writer, but no empty one that a removed service has left. */
function findOwnCopy(state: SwarmState, name: string, nodeId: string): CopyRecord | undefined {
  const copy = findCopy(state, name, nodeId);
  if (copy?.presence === "missing") return isGlobalData(state, copy) ? copy : undefined;
  if (copy === undefined || currentOn(state, name, nodeId) === undefined) return undefined;
  const isLeft = copy.serviceId !== "" && state.get("service", copy.serviceId) === undefined;
  return isLeft && isUnusedCopy(copy) ? undefined : copy;
}

/** A task that predates the import, or its protection, is replaced as before: waiting would stop a working service. */
function hasRunWithout(state: SwarmState, { nodeId, serviceId }: Task, name: string): boolean {
  const [last] = state
    .find("task", { by: "node", nodeId })
    .filter((it) => it.serviceId === serviceId && it.status.container?.containerId)
    .sort(newestFirst);
  if (last === undefined || findMount(last, name) === undefined) return false;
  const claims = readLabel(last.annotations.labels, taskMarkers.volumeClaims) ?? "{}";
  return !Object.hasOwn(JSON.parse(claims), name);
}
