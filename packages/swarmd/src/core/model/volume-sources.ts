// Mounts refer to cluster volumes either by name or by group.
import type { Mount, Task, Volume } from "@swarmkit/proto/types";

/** A mount source with this prefix selects any volume in the group. */
const groupPrefix = "group:";

export function clusterMounts({ spec }: Pick<Task, "spec">): readonly Mount[] {
  return (spec.container?.mounts ?? []).filter(({ type }) => type === "CLUSTER");
}

/** Most tasks have none, and code that runs for each task checks this before it looks for their data. */
export function hasMounts({ spec }: Pick<Task, "spec">): boolean {
  return spec.container !== undefined && spec.container.mounts.length > 0;
}

/** Returns the mount sources that can refer to the volume. */
export function sourcesOf({ spec }: Volume): readonly string[] {
  const { name } = spec.annotations;
  return [...(isGroup(name) ? [] : [name]), `${groupPrefix}${spec.group}`];
}

export function isGroup(source: string): boolean {
  return source.startsWith(groupPrefix);
}
