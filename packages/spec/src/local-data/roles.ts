// Says what a replica's data is for: the marks of its mounts, and what stands in for a missing mark.

import type { Mount, TaskSpec } from "@swarmkit/proto/types";
import type { MountRole } from "../policies/data-policies.ts";
import type { Labeled } from "../policies/policy.ts";
import type { SwarmState } from "../swarm-state.ts";
import { hostPathOf } from "./directories.ts";
import { isScratchPath, isSystemPath } from "./local-volumes.ts";
import { findLabels, roleOf } from "./protection.ts";
import type { MountedData } from "./read-model/data.ts";
import { isTemporaryPath } from "./read-model/directory-locator.ts";
import type { VolumeUser } from "./volume-mounts.ts";

export function listMountsOf(
  { spec }: VolumeUser,
  { name, source }: MountedData,
): readonly Mount[] {
  return (spec.container?.mounts ?? []).filter(
    (it) => it.source === source && (source !== "" || name.endsWith(`:${it.target}`)),
  );
}

/** Returns the temporary directories that a protected task writes to, and that no mark or project claims. */
export function listAssumedScratch(
  { container }: TaskSpec,
  labels: Labeled = { annotations: { labels: {} } },
  isOfProject: (path: string) => boolean = () => false,
): readonly string[] {
  const isTemporary = (path: string): boolean =>
    isSystemPath(path)
      ? isScratchPath(path, true) || /^(\/var)?\/run(\/|$)/.test(path)
      : isScratchPath(path, true) && !isOfProject(path);
  return (container?.mounts ?? [])
    .filter((it) => !it.readonly && roleOf(labels, it) === undefined)
    .map(hostPathOf)
    .filter((it) => isTemporary(it) && !it.endsWith(".sock"));
}

/** Data that is written through several mounts has a role only if they all agree. */
export function findRole(
  state: SwarmState,
  user: VolumeUser,
  data: MountedData,
): MountRole | undefined {
  const { isWritable, kind, name } = data;
  if (kind === "path" && isSystemPath(name)) return "scratch";
  const labels = findLabels(state, user);
  const [role, ...others] = listMountsOf(user, data)
    .filter((it) => it.readonly !== isWritable)
    .map((it) => roleOf(labels, it));
  if (role !== undefined && others.every((it) => it === role)) return role;
  const isTemporary = kind === "path" && isTemporaryPath(state, user, name);
  return isTemporary ? "scratch" : undefined;
}
