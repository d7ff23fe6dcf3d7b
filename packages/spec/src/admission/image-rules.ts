// Rules about automatic image updates.
import type { ServiceSpec } from "@swarmkit/proto/types";
import {
  listDataPaths,
  listServiceImages,
  listTrackedImages,
  untrackedReasons,
} from "../images/tracked.ts";
import { backupPolicy } from "../policies/backup-policies.ts";
import { findNewPolicies } from "../policies/check-policies.ts";
import { autoUpdatePolicy, checkImagesPolicy } from "../policies/image-policies.ts";
import { isPolicySet, namePolicy, readPolicy } from "../policies/policy.ts";
import { findCluster } from "../swarm-state.ts";
import { nameSome } from "../text/names.ts";
import type { Objections, Proposal, ProposedService } from "./proposal.ts";

/** A service that has the policy can still be pinned for a while, and the checks can be turned off. */
export function findUnusableAutoUpdate(
  { action, after, before, name }: ProposedService,
  { state }: Proposal,
): Objections {
  if (action !== "write" && action !== "stage") return undefined;
  if (findNewPolicies([autoUpdatePolicy], after, before?.spec).length === 0) return undefined;
  const what = `${namePolicy(autoUpdatePolicy)} would never update service ${name}`;
  const images = listServiceImages(after);
  if (images.every(({ untracked }) => untracked !== undefined)) {
    const { image = "", untracked = "unresolved" } = images[0] ?? {};
    return {
      reason: `${what}: no newer image than ${image} can be found, because ${untrackedReasons[untracked]}`,
      remedy: "use a tag in a registry that the managers can reach, or remove the setting",
    };
  }
  const cluster = findCluster(state);
  if (cluster !== undefined && isPolicySet(checkImagesPolicy, cluster.spec)) return undefined;
  return {
    reason: `${what}, because the swarm does not check for newer images`,
    remedy: "as an administrator, run 'swarmctl cluster update --check-images 24h' first",
  };
}

export function findUnsavedAutoUpdate({ after, before, name }: ProposedService): Objections {
  const known = before ? listExposedPaths(before.spec) : [];
  const paths = listExposedPaths(after).filter((it) => !known.includes(it));
  if (paths.length === 0) return undefined;
  return {
    reason: `service ${name} will be updated automatically without a backup: a newer image may migrate its data in ${nameSome(paths)}, which a rollback does not undo`,
    remedy: `set ${namePolicy(backupPolicy)}, so that a backup precedes each update, or remove ${namePolicy(autoUpdatePolicy)}`,
  };
}

function listExposedPaths(spec: ServiceSpec): readonly string[] {
  const isExposed =
    readPolicy(autoUpdatePolicy, spec) &&
    !isPolicySet(backupPolicy, spec) &&
    listTrackedImages(spec).length > 0;
  return isExposed ? listDataPaths(spec) : [];
}
