// Says what a replica's data is for: the marks of its mounts, and what stands in for a missing mark.

import type { Mount } from "@swarmkit/proto/types";
import type { MountRole } from "../policies/data-policies.ts";
import type { SwarmState } from "../swarm-state.ts";
import type { MountedData } from "./data.ts";
import { isProjectPath } from "./directory-locator.ts";
import { isScratchPath, isSystemPath } from "./local-volumes.ts";
import { findLabels, roleOf } from "./protection.ts";
import type { VolumeUser } from "./volume-mounts.ts";

export function listMountsOf(
  { spec }: VolumeUser,
  { name, source }: MountedData,
): readonly Mount[] {
  return (spec.container?.mounts ?? []).filter(
    (it) => it.source === source && (source !== "" || name.endsWith(`:${it.target}`)),
  );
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
  const isTemporary = kind === "path" && isScratchPath(name) && !isProjectPath(state, user, name);
  return isTemporary ? "scratch" : undefined;
}
