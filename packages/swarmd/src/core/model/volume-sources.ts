// How mounts refer to cluster volumes: by name, or by group.
import type { Mount, Task, Volume } from "@swarmkit/proto/types";

/** A mount whose source names a group takes any volume of it. */
const groupPrefix = "group:";

export function clusterMounts({ spec }: Pick<Task, "spec">): readonly Mount[] {
  return (spec.container?.mounts ?? []).filter(({ type }) => type === "CLUSTER");
}

/** The sources by which a mount can refer to the volume. */
export function sourcesOf({ spec }: Volume): readonly string[] {
  const { name } = spec.annotations;
  return [...(isGroup(name) ? [] : [name]), `${groupPrefix}${spec.group}`];
}

export function isGroup(source: string): boolean {
  return source.startsWith(groupPrefix);
}
