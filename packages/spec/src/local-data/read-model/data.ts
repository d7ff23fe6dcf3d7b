// Identifies data. A name alone does not: each node has its own volumes, and may or may not have its own directories.

import type { Mount } from "@swarmkit/proto/types";
import { cleanPath } from "../../clean-path.ts";
import { hostPathOf, isDataPath, pathsOverlap, reachesPath } from "../directories.ts";
import { isLocalVolume, localVolumesOf } from "../local-volumes.ts";
import { slotKey } from "../records.ts";
import {
  listVolumeMounts,
  stagingName,
  toVolumeMount,
  type VolumeMount,
  type VolumeUser,
} from "../volume-mounts.ts";

export interface Data {
  /** No later task mounts an `anonymous` volume, which includes one that is named after its task. */
  readonly kind: "volume" | "anonymous" | "path";
  /** A volume's name, a host path, or an anonymous volume's slot and target. A name that depends on the node stays a template. */
  readonly name: string;
}

/** The ID of the only node that can reach a copy, or one of the following. */
export type Site = string;

/** Any node may reach the copy: it is on a share, or nothing shows that it is not. */
export const sharedSite: Site = "*";

/** The copy is yet to be created, so it overlaps only those that could be anywhere. */
export const noSite: Site = "";

export interface Copy extends Data {
  readonly site: Site;
}

export interface MountedData extends Data, VolumeMount {}

/** Reads a name from a record, a backup or a request. No volume's name starts with a slash. */
export function toData(name: string): Data {
  return { kind: name.startsWith("/") ? "path" : "volume", name };
}

export function volumeOn(name: string, nodeId: string): Copy {
  return { kind: "volume", name, site: nodeId };
}

/** Whether a change to one copy can change the other. A directory includes the paths inside it. */
export function overlaps(one: Copy, other: Copy): boolean {
  const sites = [one.site, other.site];
  if (one.kind !== other.kind || !(one.site === other.site || sites.includes(sharedSite)))
    return false;
  if (one.kind !== "path") return one.name === other.name;
  return pathsOverlap(cleanPath(one.name), cleanPath(other.name));
}

/** Whether the mount uses the data, wherever that is. */
export function mountsData(mounted: MountedData, { kind, name }: Data): boolean {
  if (mounted.kind !== kind) return false;
  return kind === "path"
    ? reachesPath(cleanPath(mounted.name), mounted.isWritable, cleanPath(name))
    : mounted.name === name;
}

/**
 * Returns what a task mounts from its host, named volumes first. A volume with `o: bind` is both a volume and a path.
 * Data that is mounted twice is listed once, as writable if either mount is.
 */
export function listMounted(user: VolumeUser): readonly MountedData[] {
  const mounts = user.spec.container?.mounts ?? [];
  if (mounts.length === 0) return [];
  const all: MountedData[] = listVolumeMounts(user).map((it) => ({ ...it, kind: "volume" }));
  for (const mount of mounts.toSorted((a, b) => Number(a.readonly) - Number(b.readonly))) {
    const data = toOtherData(user, mount);
    if (data !== undefined && !all.some(({ name }) => name === data.name))
      all.push({ ...data, source: mount.source, isWritable: !mount.readonly, isPerSlot: false });
  }
  return all;
}

/** Returns the data of a mount, unless that is only a volume with the same name on every node. */
function toOtherData(user: VolumeUser, mount: Mount): Data | undefined {
  const { source, target, type } = mount;
  if (hostPathOf(mount) !== "") return { kind: "path", name: hostPathOf(mount) };
  if (type !== "VOLUME" || (source !== "" && !isLocalVolume(mount))) return undefined;
  if (source !== "" && (stagingName.test(source) || toVolumeMount(source, true, user)))
    return undefined;
  if (localVolumesOf(user.spec).includes(source)) return { kind: "volume", name: source };
  return {
    kind: "anonymous",
    name: `${slotKey(user.serviceAnnotations.name, user.slot)}:${target}`,
  };
}

/** Returns the mounts whose contents a later task needs: named volumes, and the paths to which the task writes data. */
export function listData(user: VolumeUser): readonly MountedData[] {
  return listMounted(user).filter(
    ({ isWritable, kind, name }) =>
      kind === "volume" || (kind === "path" && isWritable && isDataPath(name)),
  );
}
