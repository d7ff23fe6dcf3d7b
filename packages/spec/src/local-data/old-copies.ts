// Decides which copies the data has left. No task may start on one, unless the user has confirmed it.

import type { CopyRecord } from "../records/volume-copies.ts";
import type { SwarmState } from "../swarm-state.ts";
import type { Data } from "./data.ts";
import type { DirectoryRecord, HostName } from "./directories.ts";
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
   */
  readonly reason: "outdated" | "discarded";
  /** The host that the data went to. Empty if that is not known. */
  readonly successor: string;
}

/** Returns the old copies that have the name of one of a replica's bindings. */
export function listOldCopies(
  state: SwarmState,
  data: Data,
  user: DirectoryUser,
): readonly OldCopy[] {
  const { kind, name } = data;
  if (kind !== "path") return listCopies(state, name).flatMap((it) => toOldVolume(state, it) ?? []);
  const { stack } = findServiceAndStack(state, user);
  const own = findDirectory(state, user, name);
  return toOldDirectories(name, findOutdatedHosts(state, name, stack, own));
}

export function toOldVolume(state: SwarmState, copy: CopyRecord): OldCopy | undefined {
  const { hostname, name, nodeId, successor } = copy;
  const reason = statusOf(state, copy);
  if (reason !== "outdated" && reason !== "discarded") return undefined;
  return { kind: "volume", name, nodeId, hostname, reason, successor };
}

/** `hosts` is a result of `findOutdatedHosts`. */
export function toOldDirectories(
  name: string,
  hosts: ReadonlyMap<string, string>,
): readonly OldCopy[] {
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
