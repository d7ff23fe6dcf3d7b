// A global task has no choice of nodes, and uses its node's own volumes. With protection, it starts only on their data.
// Replicas that need a node each are held for imported files in the same way.

import type { Mount, ServiceSpec, Task } from "@swarmkit/proto/types";
import { readLabel, taskMarkers } from "../labels.ts";
import { nameSome } from "../parse/name-some.ts";
import { type CopyRecord, isUnusedCopy } from "../records/volume-copies.ts";
import type { SwarmState } from "../swarm-state.ts";
import { nodeName } from "../text/names.ts";
import { newestFirst } from "../text/time.ts";
import { fitsOnOneNode } from "./directories.ts";
import {
  findImportTime,
  hasAcceptedSplit,
  hasRunSince,
  isImported,
  isLeftEmpty,
} from "./imports.ts";
import { isLocalVolume } from "./local-volumes.ts";
import { protectsPlace, roleOf } from "./protection.ts";
import { currentOf, currentOn, findCopy } from "./read-model/volume-index.ts";
import { findMount, sharersOf } from "./read-model/volume-locator.ts";
import { findRole } from "./roles.ts";
import { formatDoubt, lackedFilesDoubt, readAwaitedVolume } from "./task-moves.ts";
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
  const given = listGivenVolumes(state, task);
  const written = listVolumeMounts(task)
    .filter((it) => it.isWritable && findRole(state, task, { ...it, kind: "volume" }) !== "scratch")
    .filter(({ name }) => !given.some((it) => it.name === name))
    .flatMap(({ name }) => findCopy(state, name, task.nodeId) ?? [])
    .filter((it) => task.jobIteration === undefined && isGlobalData(state, it));
  return [...written, ...given.flatMap((it) => findOwnCopy(state, it, task.nodeId) ?? [])];
}

/** Returns why a global task must wait, if one of its volumes has disappeared from its node. */
export function describeMissingCopy(state: SwarmState, task: Task): string | undefined {
  const copy = listGlobalCopies(state, task).find(({ presence }) => presence === "missing");
  return copy && formatDoubt(copy.name, `it has been removed from ${copy.hostname}`);
}

/** Returns why a task must not start on its node, if only other nodes have been given the files of one of its volumes. */
export function describeLackedFiles(state: SwarmState, task: Task): string | undefined {
  const lacked = listGivenVolumes(state, task).find(
    (it) =>
      findOwnCopy(state, it, task.nodeId) === undefined &&
      !hasAcceptedSplit(state, it.name, task.serviceId) &&
      !hasRunWithout(state, task, it),
  );
  const node = lacked && state.get("node", task.nodeId);
  if (!lacked || !node) return undefined;
  const hosts = nameSome(lacked.copies.map(({ hostname }) => hostname).sort());
  return formatDoubt(lacked.name, nodeName(node) + lackedFilesDoubt + hosts);
}

/**
 * Returns the copies with files of a protected service's volume, if it runs on several nodes and one of them is an import.
 * Once a task has created data on its node, each node has its own. Files that the swarm has merely found on a node may be
 * that node's logs or state.
 */
export function listGivenCopies(
  state: SwarmState,
  spec: ServiceSpec,
  mount: Mount,
): readonly CopyRecord[] {
  if (!needsSeveralNodes(spec) || !isLocalVolume(mount) || !protectsPlace(state, spec)) return [];
  if (roleOf(spec, mount) === "scratch") return [];
  const copies = currentOf(state, mount.source)
    .flatMap(({ onNodes }) => onNodes)
    .filter((it) => it.state === "current" && !it.isUnused && state.get("node", it.nodeId));
  const isGiven = (copy: CopyRecord): boolean => {
    const user = state.get("service", copy.serviceId);
    const isForeign =
      user && user.spec.annotations.name !== spec.annotations.name && !needsSeveralNodes(user.spec);
    return !isForeign && (isImported(copy) || !copy.isPerNode);
  };
  return copies.some(isImported) && copies.every(isGiven) ? copies : [];
}

function needsSeveralNodes(spec: ServiceSpec): boolean {
  return spec.globalJob === undefined && !fitsOnOneNode(spec);
}

/** Whether choosing the node's empty volume only lets held tasks start there, so that the other nodes keep their files. */
export function addsEmptyCopy(state: SwarmState, name: string, nodeId: string): boolean {
  const specs = sharersOf(state, name).map(({ service }) => service.spec);
  const isGiven = specs.some((spec) =>
    spec.task.container?.mounts.some(
      (it) => it.source === name && listGivenCopies(state, spec, it).length > 0,
    ),
  );
  const tasks = state.find("task", { by: "node", nodeId });
  return (
    isGiven &&
    (specs.every(needsSeveralNodes) || tasks.some((it) => readAwaitedVolume(it) === name))
  );
}

interface GivenVolume {
  readonly name: string;
  readonly copies: readonly CopyRecord[];
}

export function listGivenVolumes(
  state: SwarmState,
  { serviceId, spec: own }: Task,
): readonly GivenVolume[] {
  const spec = state.get("service", serviceId)?.spec;
  return (own.container?.mounts ?? [])
    .map((it) => ({ name: it.source, copies: spec ? listGivenCopies(state, spec, it) : [] }))
    .filter(({ copies }) => copies.length > 0);
}

/** Includes a copy that has disappeared under its writer, but no empty one that a removed service has left, or that predates the import. */
function findOwnCopy(
  state: SwarmState,
  { copies, name }: GivenVolume,
  nodeId: string,
): CopyRecord | undefined {
  const copy = findCopy(state, name, nodeId);
  if (copy?.presence === "missing") return isGlobalData(state, copy) ? copy : undefined;
  if (copy === undefined || currentOn(state, name, nodeId) === undefined) return undefined;
  if (isLeftEmpty(state, copy, findImportTime(copies))) return undefined;
  const isLeft = copy.serviceId !== "" && state.get("service", copy.serviceId) === undefined;
  return isLeft && isUnusedCopy(copy) ? undefined : copy;
}

/** A task that was running at the import, or predates its protection, is replaced as before: waiting would stop a working service. */
function hasRunWithout(
  state: SwarmState,
  { nodeId, serviceId }: Task,
  { copies, name }: GivenVolume,
): boolean {
  const [last] = state
    .find("task", { by: "node", nodeId })
    .filter((it) => it.serviceId === serviceId && it.status.container?.containerId)
    .sort(newestFirst);
  if (last === undefined || findMount(last, name) === undefined) return false;
  if (!hasRunSince(last, findImportTime(copies))) return false;
  const claims = readLabel(last.annotations.labels, taskMarkers.volumeClaims) ?? "{}";
  return !Object.hasOwn(JSON.parse(claims), name);
}
