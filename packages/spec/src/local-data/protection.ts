// Says whether a service's data is protected, and which of its mounts are data.

import type { Mount, Task } from "@swarmkit/proto/types";
import { readLabel } from "../labels.ts";
import { splitMark } from "../pods/members.ts";
import { type MountRole, mountRolesPolicy, normalizeTarget } from "../policies/data-policies.ts";
import { protectDataRow, readSetting } from "../policies/defaults.ts";
import { type Labeled, readPolicy } from "../policies/policy.ts";
import { stickyVolumesPolicy } from "../policies/service-policies.ts";
import { ownerIdOf } from "../releases/runs.ts";
import { findCluster, type SwarmState } from "../swarm-state.ts";

/** Returns the labels that apply to the user's data. A task's copy is never updated, and a run stands for its owner. */
export function findLabels(
  state: SwarmState,
  user: Pick<Task, "serviceAnnotations" | "serviceId">,
): Labeled {
  const own = { annotations: user.serviceAnnotations };
  const serviceId = ownerIdOf(own) ?? ("status" in user ? user.serviceId : "");
  return state.get("service", serviceId)?.spec ?? own;
}

/** Pass the service's current spec: a task's copy of the labels is not updated. */
export function protectsData(state: SwarmState, spec: Labeled): boolean {
  return readSetting(protectDataRow, spec, findCluster(state)?.spec);
}

/** Whether protection decides where the service's tasks run. Its own `sticky-volumes=false` frees them. */
export function protectsPlace(state: SwarmState, spec: Labeled): boolean {
  return !declinesStickyVolumes(spec.annotations) && protectsData(state, spec);
}

/** Returns undefined for an ordinary mount. A role applies to its path in every container of a pod. */
export function roleOf(spec: Labeled, { target }: Pick<Mount, "target">): MountRole | undefined {
  const path = normalizeTarget(splitMark(target)[1]);
  return readPolicy(mountRolesPolicy, spec).find((it) => it.target === path)?.role;
}

/** Whether the service itself has turned sticky volumes off, as one on shared storage does. */
export function declinesStickyVolumes(annotations: Labeled["annotations"]): boolean {
  const isSet = Boolean(readLabel(annotations.labels, stickyVolumesPolicy.label));
  return isSet && !readPolicy(stickyVolumesPolicy, { annotations });
}

/** Whether protection decides about stickiness, because the service does not state it. */
export function isStickyByProtection(state: SwarmState, labels: Labeled): boolean {
  return (
    protectsData(state, labels) && !readLabel(labels.annotations.labels, stickyVolumesPolicy.label)
  );
}
