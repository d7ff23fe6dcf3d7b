// Says which data a replica has, and where that is. Every rule about data starts from these functions.

import type { Node } from "@swarmkit/proto/types";
import { isNodeInvalid } from "../fitness/judge-fitness.ts";
import type { MountRole } from "../policies/data-policies.ts";
import { isUnusedCopy } from "../records/volume-copies.ts";
import type { SwarmState } from "../swarm-state.ts";
import { listMounted, type MountedData } from "./data.ts";
import { type DirectoryRecord, hostPathOf } from "./directories.ts";
import {
  findDirectory,
  findNodeOf,
  findStackHome,
  isProjectPath,
  listDirectoryMounts,
} from "./directory-locator.ts";
import { isSystemPath, isTemplated } from "./local-volumes.ts";
import { type Place, placeAnonymous, placeDirectories, placeSlot, placeVolume } from "./places.ts";
import { findRole, listMountsOf } from "./roles.ts";
import { formatDoubt, splitDataDoubt } from "./task-moves.ts";
import { type Location, locateVolumes } from "./volume-locator.ts";
import type { VolumeUser } from "./volume-mounts.ts";

/** One piece of a replica's data. */
export interface Binding extends MountedData {
  /** Undefined if there is no data yet, or if any node will do. */
  readonly place: Place | undefined;
  /** Set only if a node of the swarm is known to have this very data. */
  readonly node?: Node | undefined;
  /** What the index says about a volume. Nodes that keep no markers are not in it. */
  readonly location?: Location | undefined;
  /** Where the slot has last had a path. */
  readonly directory?: DirectoryRecord | undefined;
  /** Whether the path is relative in the stack's Compose file. */
  readonly isProject?: boolean;
  /** The paths in the containers. */
  readonly targets: readonly string[];
  /** Undefined for ordinary data. The host's own files and its temporary directories are scratch space without a mark. */
  readonly role: MountRole | undefined;
  /** Whether its node has reported that it has never had files. Without a report, it counts as used. */
  readonly isUnused: boolean;
}

type Located = Omit<Binding, "isUnused" | "role" | "targets">;

/** The roles are those of the user's labels or, for a task, whose labels are never updated, those of its service. */
export function bindingsOf(state: SwarmState, user: VolumeUser): readonly Binding[] {
  return locateAll(state, user).map((it) => ({
    ...it,
    targets: listMountsOf(user, it).map(({ target }) => target),
    role: findRole(state, user, it),
    isUnused: it.location
      ? isUnusedCopy(it.location.current.record)
      : it.directory?.isUnused === true,
  }));
}

function locateAll(state: SwarmState, user: VolumeUser): readonly Located[] {
  const all = listMounted(user);
  if (all.length === 0) return [];
  const located = locateVolumes(state, user);
  const directories = placeDirectories(state, user);
  const tracked = listDirectoryMounts(state, user).map(hostPathOf);
  const last = directories?.isRequired ? undefined : placeSlot(state, user);
  // A host that has rejoined with the slot's volumes has the rest of its data too.
  const slot = located.length > 0 && !state.get("node", last?.nodeId ?? "") ? undefined : last;
  return all.map((mounted): Located => {
    const { isWritable, kind, name } = mounted;
    if (kind === "anonymous") return { ...mounted, place: placeAnonymous(state, user) };
    if (kind === "path") {
      const isKept =
        slot?.isRequired && isWritable && name === mounted.source && !isSystemPath(name);
      const place = isKept ? slot : tracked.includes(name) ? directories : undefined;
      const directory = findDirectory(state, user, name);
      // A path that the slot has not mounted for a while can be on another host than its others.
      const host = findStackHome(state, user) ?? directory ?? directories;
      const node = host && tracked.includes(name) ? findNodeOf(state, host) : undefined;
      return { ...mounted, place, node, directory, isProject: isProjectPath(state, user, name) };
    }
    const location = located.find(({ mount }) => mount.name === name);
    if (location !== undefined)
      return {
        ...mounted,
        location,
        node: location.node,
        place: placeVolume(state, user, location),
      };
    // Once the index has one of the slot's volumes, it lacks only new ones, and those that are named after their node.
    const isUnindexed = isWritable && (located.length === 0 || isTemplated(name));
    return { ...mounted, place: isUnindexed ? slot : undefined };
  });
}

export interface DataNode extends Place {
  /** False if only the host's ports bind the task to the node. */
  readonly hasData: boolean;
}

/** Returns the one node on which the task belongs, or undefined if it has no data yet. */
export function findDataNode(state: SwarmState, user: VolumeUser): DataNode | undefined {
  const bindings = bindingsOf(state, user).filter(({ kind }) => kind !== "anonymous");
  const all = listDeciding(state, user, bindings);
  const deciding = all.filter(
    ({ doubt, isRequired, nodeId }) =>
      isRequired || (doubt === undefined && !isNodeInvalid(state.get("node", nodeId))),
  );
  const first = deciding.find(({ doubt }) => doubt !== undefined) ?? deciding[0] ?? all[0];
  if (first === undefined) return undefined;
  const hasData =
    first.path === undefined || bindings.some((it) => it.place || it.kind === "volume");
  if (first.doubt !== undefined) return { ...first, hasData };
  const distant = deciding.find(({ nodeId }) => nodeId !== first.nodeId);
  if (distant === undefined) {
    const path = all.find((it) => it.path !== undefined)?.path;
    return { ...first, hasData, path, isRequired: deciding.some((it) => it.isRequired) };
  }
  const name = bindings.find(({ place }) => place === first)?.name ?? "";
  const doubt = `it is on ${first.hostname}, ${splitDataDoubt} ${distant.hostname}`;
  return { ...first, hasData, isRequired: true, doubt: formatDoubt(name, doubt) };
}

/** A path that the task can do without may be on shared storage, so it decides only if nothing else does. */
function listDeciding(
  state: SwarmState,
  user: VolumeUser,
  bindings: readonly Binding[],
): readonly Place[] {
  const home = findStackHome(state, user) && placeDirectories(state, user);
  const firm = bindings.flatMap(({ kind, place }) =>
    place && (kind === "volume" || place.isRequired) ? place : [],
  );
  if (firm.length > 0 || home !== undefined) return [...firm, ...(home ? [home] : [])];
  const fallback = placeSlot(state, user) ?? placeDirectories(state, user);
  return fallback === undefined ? [] : [fallback];
}
