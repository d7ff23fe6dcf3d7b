// Says whether a service's data is protected, and which of its mounts are data.

import type { Mount } from "@swarmkit/proto/types";
import { splitMark } from "../pods/members.ts";
import { type MountRole, mountRolesPolicy, normalizeTarget } from "../policies/data-policies.ts";
import { protectDataRow, readSetting } from "../policies/defaults.ts";
import { type Labeled, readPolicy } from "../policies/policy.ts";
import { findCluster, type SwarmState } from "../swarm-state.ts";

/** Pass the service's current spec: a task's copy of the labels is not updated. */
export function protectsData(state: SwarmState, spec: Labeled): boolean {
  return readSetting(protectDataRow, spec, findCluster(state)?.spec);
}

/** Returns undefined for an ordinary mount. A role applies to its path in every container of a pod. */
export function roleOf(spec: Labeled, { target }: Pick<Mount, "target">): MountRole | undefined {
  const path = normalizeTarget(splitMark(target)[1]);
  return readPolicy(mountRolesPolicy, spec).find((it) => it.target === path)?.role;
}
