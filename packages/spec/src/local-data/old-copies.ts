// Decides which copies the data has left. No task may start on one, unless the user has confirmed it.

import { escapeKey } from "../records/record-kind.ts";
import { copyRecords } from "../records/volume-copies.ts";
import { listRecords, type SwarmState } from "../swarm-state.ts";
import type { Data } from "./data.ts";
import { type DirectoryRecord, type HostName, toVolumeName } from "./directories.ts";
import {
  type DirectoryUser,
  findDirectory,
  findServiceAndStack,
  listDirectories,
} from "./directory-locator.ts";
import { listCopies, statusOf } from "./volume-index.ts";

/** An old directory is known only by its host's name, so its node ID is empty. */
export interface OldCopy extends Data, HostName {
  /**
   * - `outdated`: the data has moved to another host.
   * - `discarded`: the user has chosen another copy.
   * - `replaced`: a restore, an import or a move has set it aside, in a volume with another name.
   */
  readonly reason: "outdated" | "discarded" | "replaced";
  /** The host that the data went to. Empty if that is not known. */
  readonly successor: string;
}

/** Returns the old copies of one of a replica's bindings. */
export function listOldCopies(
  state: SwarmState,
  data: Data,
  user: DirectoryUser,
): readonly OldCopy[] {
  if (data.kind === "anonymous") return [];
  const left =
    data.kind === "path"
      ? listOldDirectories(state, data.name, user)
      : listOldVolumes(state, data.name);
  return [...left, ...listReplaced(state, data.name)];
}

function listOldVolumes(state: SwarmState, name: string): readonly OldCopy[] {
  return listCopies(state, name).flatMap((copy) => {
    const { hostname, nodeId, successor } = copy;
    const reason = statusOf(state, copy);
    if (reason !== "outdated" && reason !== "discarded") return [];
    return { kind: "volume", name, nodeId, hostname, reason, successor };
  });
}

function listOldDirectories(
  state: SwarmState,
  name: string,
  user: DirectoryUser,
): readonly OldCopy[] {
  const hosts = findOutdatedHosts(
    state,
    name,
    findServiceAndStack(state, user).stack,
    findDirectory(state, user, name),
  );
  return [...hosts].map(([hostname, successor]) => ({
    kind: "path",
    name,
    nodeId: "",
    hostname,
    reason: "outdated",
    successor,
  }));
}

/**
 * Maps each host whose directory at the path is outdated for a stack to the host that the data went to. A copy that one
 * slot still writes to is outdated only for the slots that have left it, which `own` tells of the slot that asks.
 */
export function findOutdatedHosts(
  state: SwarmState,
  path: string,
  stack: string,
  own?: DirectoryRecord,
): ReadonlyMap<string, string> {
  const written = listDirectories(state, path).filter((it) => it.isWritable && it.stack === stack);
  const inUse = new Set(written.map(({ hostname }) => hostname));
  const isOutdated = (host: string): boolean =>
    !inUse.has(host) || own?.formerHostnames.includes(host) === true;
  return new Map(
    written.flatMap((it) =>
      it.formerHostnames.filter(isOutdated).map((host) => [host, it.hostname]),
    ),
  );
}

function listReplaced(state: SwarmState, original: string): readonly OldCopy[] {
  const prefix = `${escapeKey(toVolumeName(original))}.replaced-`;
  return [...listRecords(state, copyRecords, prefix).values()]
    .filter(({ presence }) => presence !== "missing")
    .map(({ hostname, name, nodeId }) => ({
      kind: "volume",
      name,
      nodeId,
      hostname,
      reason: "replaced",
      successor: hostname,
    }));
}
