// Rules about settings that are invalid, or that the swarm would not honor.

import type { ClusterSpec, NetworkSpec, ServiceSpec } from "@swarmkit/proto/types";
import { isLanNetwork } from "../addresses/lan-networks.ts";
import { checkContainerChange } from "../checks/container-change.ts";
import type { SpecRefusal } from "../checks/refusal.ts";
import { checkManagersSupport, judgePromotion } from "../features/judge-features.ts";
import { isIpv6 } from "../ipv6.ts";
import { replaceAfterMs } from "../local-data/local-volumes.ts";
import { driverOf, overlayDriver } from "../networks.ts";
import { findLeaderNeeds } from "../pods/leader-support.ts";
import { findManualScaling } from "../policies/autoscale-policy.ts";
import { backupMethodPolicy, restoreCommandPolicy } from "../policies/backup-policies.ts";
import {
  checkNodePolicies,
  checkServicePolicies,
  findNewPolicies,
} from "../policies/check-policies.ts";
import { stopAfterPolicy } from "../policies/container-policies.ts";
import type { LeaderNeed } from "../policies/mixed-managers.ts";
import { nodePolicies } from "../policies/node-policies.ts";
import { isPolicySet } from "../policies/policy.ts";
import { explainLostUnfenced } from "../problems/explain-fencing.ts";
import { readRevisionSpec, revisionRecords } from "../releases/revisions.ts";
import { isSameVersion } from "../releases/versions.ts";
import { stackOf } from "../stack/labels.ts";
import { findCluster, findResources, type SwarmState } from "../swarm-state.ts";
import type { Objection, Objections, Proposal, ProposedNode, ProposedService } from "./proposal.ts";

/** Only what differs from `before` is judged, so a stored service stays editable. */
export function checkServiceSettings(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  cluster?: ClusterSpec,
): SpecRefusal | undefined {
  return checkContainerChange(spec, before) ?? checkServicePolicies(spec, before, cluster);
}

export function findInvalidService(change: ProposedService, { state }: Proposal): Objections {
  const { after, before } = change;
  // A client has to fetch the swarm's defaults, which only these policies depend on.
  const needsData = [backupMethodPolicy, restoreCommandPolicy].some((it) => isPolicySet(it, after));
  const cluster = needsData ? findCluster(state)?.spec : undefined;
  const check = (earlier: ServiceSpec | undefined): SpecRefusal | undefined =>
    checkServiceSettings(after, earlier, cluster);
  const refusal = hasNewSpec(change) ? check(keptSpecOf(change)) : undefined;
  if (refusal === undefined || before === undefined) return toObjection(refusal);
  // A revision that an earlier release has accepted stays restorable. A stack's dry run sends it as an update.
  const stored = findResources(state, revisionRecords, `${before.id}/`).map(readRevisionSpec);
  const same = stored.filter((spec) => spec && isSameVersion(spec.task, after.task));
  return same.every(check) ? toObjection(refusal) : undefined;
}

export function findInvalidNode({ after, before }: ProposedNode): Objections {
  return toObjection(checkNodePolicies(after, before.spec));
}

export function findUnsupportedService(change: ProposedService, { state }: Proposal): Objections {
  if (!hasNewSpec(change)) return undefined;
  return toObjection(checkLeaderNeeds(state, findLeaderNeeds(change.after, keptSpecOf(change))));
}

export function findUnsupportedNode(change: ProposedNode, { state }: Proposal): Objections {
  const needs = findNewPolicies(nodePolicies, change.after, change.before.spec);
  return toObjection(checkLeaderNeeds(state, needs)) ?? listGaps(change, state, "error");
}

export function findLimitedManager(change: ProposedNode, { state }: Proposal): Objections {
  return listGaps(change, state, "warning");
}

export function checkLeaderNeeds(
  state: SwarmState,
  needs: readonly LeaderNeed[],
): SpecRefusal | undefined {
  if (needs.every(({ leaderFeature }) => leaderFeature === undefined)) return undefined;
  // The index by role omits the nodes whose promotion is pending.
  return checkManagersSupport(needs, state.find("node", { by: "all" }), findCluster(state)?.spec);
}

/** A Compose file can have a count as well, which a deployment ignores. */
export function findIgnoredCount(
  { action, after, before }: ProposedService,
  proposal: Proposal,
): Objections {
  const reason =
    action === "write" && !proposal.isDeployment && findManualScaling(after, before?.spec);
  return reason ? { reason, status: "invalid-argument" } : undefined;
}

export function findLimitedFencing(
  { after, before, name }: ProposedService,
  { state }: Proposal,
): Objections {
  if (findNewPolicies([stopAfterPolicy], after, before?.spec).length === 0) return undefined;
  const lost = before && explainLostUnfenced(state, before);
  if (lost !== undefined) return { reason: lost.why, remedy: lost.remedy };
  if (Number.isFinite(replaceAfterMs(after, findCluster(state)?.spec))) return undefined;
  return {
    reason: `--stop-after will stop the tasks of service ${name} on a lost node, but sticky volumes or --replace-after never keep them from failing over`,
    remedy: "to fail over, keep the data on storage that the nodes share",
  };
}

export function findRiskyNetwork(spec: NetworkSpec): Objections {
  const { name } = spec.annotations;
  if (spec.network && driverOf(spec) === overlayDriver) {
    return {
      reason: `overlay network ${name} does not take its subnet from ${spec.network}: its tasks fail on Docker nodes, and wherever the two subnets differ`,
      remedy: "create it without --config-from, or with a node-local --driver",
    };
  }
  const whole = spec.ipam?.configs.find(({ range, subnet }) => range === "" && !isIpv6(subnet));
  if (whole === undefined || !isLanNetwork({ spec })) return undefined;
  return {
    reason: `network ${name} has no IP range: tasks can get addresses that other devices in ${whole.subnet} use`,
    remedy: `create it with ${stackOf({ spec }) ? "ip_range" : "--ip-range"} set to an unused part of the subnet`,
  };
}

function listGaps(
  { after, before }: ProposedNode,
  state: SwarmState,
  severity: string,
): Objections {
  if (before.spec.desiredRole === "MANAGER" || after.desiredRole !== "MANAGER") return undefined;
  return judgePromotion(state, before).filter((finding) => finding.severity === severity);
}

/** The other actions use a spec that the swarm has already stored. */
function hasNewSpec({ action }: ProposedService): boolean {
  return action === "write" || action === "stage" || action === "restore";
}

function keptSpecOf({ before, isReplaced }: ProposedService): ServiceSpec | undefined {
  return isReplaced ? undefined : before?.spec;
}

function toObjection(refusal: SpecRefusal | undefined): Objection | undefined {
  return refusal && { reason: refusal.message, status: refusal.code };
}
