// Validates the policy labels of a request, including whether every manager would enforce them.

import type { ClusterSpec, Node, NodeSpec, ServiceSpec } from "@swarmkit/proto/types";
import { findLeaderNeeds, type LeaderNeed } from "@swarmkit/spec/pods";
import {
  checkClusterPolicies,
  checkManagersSupport,
  checkNodePolicies,
  checkServicePolicies,
  clusterPolicies,
  findNewPolicies,
  nodePolicies,
} from "@swarmkit/spec/policies";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { hostOf } from "../model/engine-support.ts";
import { findCluster } from "../store/find-cluster.ts";
import type { ReadView } from "../store/types.ts";
import { checkEncryption, checkEncryptionSupport } from "./check-encryption.ts";

/** `before` is undefined for a new service. */
export function checkServiceLabels(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  view: ReadView,
): Refusal | undefined {
  return checkServicePolicies(spec, before) ?? checkManagers(findLeaderNeeds(spec, before), view);
}

export function checkNodeLabels(
  spec: NodeSpec,
  before: NodeSpec,
  view: ReadView,
): Refusal | undefined {
  return (
    checkNodePolicies(spec, before) ??
    checkManagers(findNewPolicies(nodePolicies, spec, before), view)
  );
}

export function checkClusterLabels(
  spec: ClusterSpec,
  before: ClusterSpec,
  view: ReadView,
): Refusal | undefined {
  return (
    checkClusterPolicies(spec, before) ??
    checkEncryption(spec, before, view) ??
    checkManagers(findNewPolicies(clusterPolicies, spec, before), view)
  );
}

/** The policies that a manager would ignore block its promotion, just as that manager blocks them. */
export function checkPromotion(node: Node, spec: NodeSpec, view: ReadView): Refusal | undefined {
  if (node.spec.desiredRole === "MANAGER" || spec.desiredRole !== "MANAGER") return undefined;
  const promoted = { ...node, spec };
  const cluster = findCluster(view)?.spec;
  const unencrypted = checkEncryptionSupport(promoted, cluster);
  if (unencrypted || !cluster) return unencrypted;
  const ignored = [
    ...findNewPolicies(clusterPolicies, cluster, undefined),
    ...view
      .find("node", { by: "all" })
      .flatMap((it) => findNewPolicies(nodePolicies, it.spec, undefined)),
    ...view.find("service", { by: "all" }).flatMap((it) => findLeaderNeeds(it.spec, undefined)),
  ].find((need) => checkManagersSupport([need], [promoted], cluster) !== undefined);
  if (ignored === undefined) return undefined;
  return refuse(
    "failed-precondition",
    `cannot promote ${hostOf(node)}, which would ignore label ${ignored.label} as the leader; upgrade it, or accept the risk with 'swarmctl cluster update --allow-mixed-managers'`,
  );
}

function checkManagers(policies: readonly LeaderNeed[], view: ReadView): Refusal | undefined {
  if (policies.every(({ leaderFeature }) => leaderFeature === undefined)) return undefined;
  // The index by role omits the nodes whose promotion is pending.
  return checkManagersSupport(policies, view.find("node", { by: "all" }), findCluster(view)?.spec);
}
