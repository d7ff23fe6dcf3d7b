// A leader that does not know pods would check only the main container's signature, and remove the others' pushed images.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { serviceMarkers } from "../labels.ts";
import { backupMethodPolicy, findPreset } from "../policies/backup-policies.ts";
import { findNewPolicies } from "../policies/check-policies.ts";
import type { LeaderNeed } from "../policies/mixed-managers.ts";
import { servicePolicies } from "../policies/service-policies.ts";
import { isStopped } from "../stopped.ts";
import { isPod } from "./members.ts";

export const podsNeed: LeaderNeed = { label: serviceMarkers.pod, leaderFeature: "pods" };
const presetNeed: LeaderNeed = { label: backupMethodPolicy.label, leaderFeature: "backup-presets" };
const stopNeed: LeaderNeed = { label: serviceMarkers.stopped, leaderFeature: "stopped-services" };

/** Returns the settings that a request introduces. `before` is undefined for a new service. */
export function findLeaderNeeds(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): readonly LeaderNeed[] {
  const isNewPod = isPod(spec.task) && !(before && isPod(before.task));
  const isNewPreset = findPreset(spec) && !(before && findPreset(before));
  const isStop = isStopped(spec) && !(before && isStopped(before));
  return [
    ...(isNewPod ? [podsNeed] : []),
    ...(isNewPreset ? [presetNeed] : []),
    ...(isStop ? [stopNeed] : []),
    ...findNewPolicies(servicePolicies, spec, before),
  ];
}
