// Describes what a spec's mounts show to its containers, in a form that can be compared with another spec's.

import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { cleanPath } from "../../clean-path.ts";
import { isEqual } from "../../equal.ts";
import { hostPathOf, isDataPath, isWithin } from "../../local-data/directories.ts";
import { listLaterData } from "../../local-data/later-data.ts";
import { isLocalVolume, isSystemPath, perTaskTemplate } from "../../local-data/local-volumes.ts";
import { roleOf } from "../../local-data/protection.ts";
import { isTemporaryPath, listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { meantBy } from "../../local-data/read-model/volume-index.ts";
import { findStatedDirectory, listRedisFileFlags } from "../../local-data/server-directory.ts";
import { expandSource } from "../../local-data/templated-sources.ts";
import { runsOnEachNode, slotOfService } from "../../local-data/volume-mounts.ts";
import { splitMark } from "../../pods/members.ts";
import { autoscaleOf } from "../../policies/autoscale-policy.ts";
import { normalizeTarget } from "../../policies/data-policies.ts";
import { stackOf } from "../../stack/labels.ts";
import type { SwarmState } from "../../swarm-state.ts";
import type { DataChange } from "../risks.ts";

export function mountsOf({ task }: ServiceSpec): readonly Mount[] {
  return task.container?.mounts ?? [];
}

/** A mount's path in its container. */
export function targetOf({ target }: Pick<Mount, "target">): string {
  return normalizeTarget(splitMark(target)[1]);
}

/** Returns a host path, or a volume's name followed by the subpath. The fields of a node or a task stay templates. */
export function sourceOf(spec: ServiceSpec, mount: Mount, slot: number): string {
  const path = hostPathOf(mount);
  const given = path || mount.source;
  const user = slotOfService({ id: spec.annotations.name, spec }, slot);
  const name = expandSource(given, user);
  // The engine resolves a bind mount's `..` as text, whereas the kernel follows the links in a volume's device.
  if (mount.type === "BIND") return cleanPath(name);
  return path ? normalizeTarget(name) : join(name, mount.volumeOptions?.subpath ?? "");
}

/** Returns the source that the spec's containers see at a path through this mount, if the path is inside it. */
export function sourceAt(
  spec: ServiceSpec,
  mount: Mount,
  slot: number,
  path: string,
): string | undefined {
  const target = targetOf(mount);
  if (!isWithin(path, target)) return undefined;
  return join(sourceOf(spec, mount, slot), path.slice(target.length));
}

/** Returns the sources that the spec's containers see at a path, each through its innermost mount there. */
export function listSeenAt(
  spec: ServiceSpec,
  slot: number,
  path: string,
): readonly { readonly member: string; readonly source: string | undefined }[] {
  const around = mountsOf(spec)
    .filter((it) => isWithin(path, targetOf(it)))
    .sort((left, right) => targetOf(left).length - targetOf(right).length);
  const innermost = new Map(around.map((it) => [splitMark(it.target)[0], it]));
  return Array.from(innermost, ([member, it]) => ({
    member,
    source: sourceAt(spec, it, slot, path),
  }));
}

/** Includes those that an autoscaler may add. */
export function countReplicas(spec: ServiceSpec): number {
  return autoscaleOf(spec)?.max ?? spec.replicated?.replicas ?? 0;
}

function join(root: string, below: string): string {
  const rest = normalizeTarget(below);
  return rest === "/" ? root : root.replace(/\/$/, "") + rest;
}

/** Spares most updates the search for each replica's copies, which grows with replicas times nodes. */
export function mayLoseData(before: ServiceSpec, after: ServiceSpec): boolean {
  const describe = (spec: ServiceSpec): unknown => [
    mountsOf(spec).map((mount) => [mount, sourceOf(spec, mount, 1)]),
    findStatedDirectory(spec.task),
    listRedisFileFlags(spec.task),
    spec.task.placement?.constraints,
    spec.global,
    runsOnEachNode(spec),
    stackOf({ spec }),
  ];
  return !isEqual(describe(before), describe(after));
}

/** Whether the records show a copy of the volume or path that the slot would have there. */
export function hasKnownData(
  state: SwarmState,
  spec: ServiceSpec,
  mount: Mount,
  slot: number,
): boolean {
  const path = hostPathOf(mount);
  if (path !== "") return listDirectories(state, path).length > 0;
  return meantBy(state, sourceOf(spec, { ...mount, volumeOptions: undefined }, slot)).length > 0;
}

/** Whether the slot gets at this target the data for which it had left a restored spec's, which is then no loss. */
export function returnsToLaterData(
  state: SwarmState,
  spec: ServiceSpec,
  { slot, target }: { readonly slot: number; readonly target: string },
): boolean {
  const next = mountsOf(spec).find((it) => it.target === target);
  return listLaterData(state, spec.annotations.name).some(
    (it) => it.slot === slot && next !== undefined && it.name === sourceOf(spec, next, slot),
  );
}

/** Returns the writable mounts whose contents outlive a task, on any kind of storage, without the scratch space. */
export function listLastingMounts(state: SwarmState, spec: ServiceSpec): readonly Mount[] {
  return listNamedMounts(state, spec).filter((it) => !perTaskTemplate.test(storageOf(it)));
}

/** Includes the mounts that are named after their task. */
export function listNamedMounts(state: SwarmState, spec: ServiceSpec): readonly Mount[] {
  return listFileMounts(spec).filter((mount) => {
    const path = hostPathOf(mount);
    if (path === "") return mount.source !== "";
    const user = slotOfService({ id: "", spec }, 1);
    return !isSystemPath(path) && !isTemporaryPath(state, user, path);
  });
}

export function listAnonymous(spec: ServiceSpec): readonly Mount[] {
  return listFileMounts(spec).filter(({ source, type }) => type === "VOLUME" && source === "");
}

/** Returns the mounts through which the service writes to a disk, without the scratch space. */
function listFileMounts(spec: ServiceSpec): readonly Mount[] {
  return (spec.task.container?.mounts ?? []).filter(
    (it) =>
      ["BIND", "CLUSTER", "VOLUME"].includes(it.type) &&
      it.volumeOptions?.driverConfig?.options["type"] !== "tmpfs" &&
      !it.readonly &&
      roleOf(spec, it) !== "scratch",
  );
}

/** Whether the data is on a node's own disk, for all that the spec shows. */
export function isOnHost(mount: Mount): boolean {
  return isLocalVolume(mount) || isDataPath(hostPathOf(mount));
}

/** A volume with `o: bind` has the same files under any name. */
export function storageOf(mount: Mount): string {
  return hostPathOf(mount) || mount.source;
}

export function toDrop(mount: Mount): Pick<DataChange, "code" | "kind" | "place"> {
  const code = hostPathOf(mount) === "" ? "dropped-volume" : "dropped-directory";
  return { kind: "drop", code, place: targetOf(mount) };
}

export function describeSource(mount: Mount): string {
  return hostPathOf(mount) || `volume ${mount.source}`;
}

/** Whether the slot mounts the source, or a part of it. */
export function mountsAt(spec: ServiceSpec, slot: number, source: string): boolean {
  return mountsOf(spec).some(
    (it) =>
      it.source !== "" && (it.source === source || isWithin(sourceOf(spec, it, slot), source)),
  );
}
