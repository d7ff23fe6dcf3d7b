// Rules about automatic image updates.
import { listServiceImages, untrackedReasons } from "../images/tracked.ts";
import { findNewPolicies } from "../policies/check-policies.ts";
import { autoUpdatePolicy, checkImagesPolicy } from "../policies/image-policies.ts";
import { isPolicySet, namePolicy } from "../policies/policy.ts";
import { findCluster } from "../swarm-state.ts";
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
