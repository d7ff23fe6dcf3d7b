// Decides which directories the data has left. No task may start on one, unless the user has confirmed it.

import type { SwarmState } from "../../swarm-state.ts";
import type { DirectoryRecord } from "../directories.ts";
import { listDirectories } from "./directory-locator.ts";

/** A volume or a directory that its data has left. */
export interface OldCopy {
  readonly name: string;
  readonly hostname: string;
  /** The host that the data went to. Empty if that is not known. */
  readonly successor: string;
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
