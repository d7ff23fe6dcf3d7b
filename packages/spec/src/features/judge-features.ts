// Applies the feature table to requests and to the swarm's state.
import type { ClusterSpec, Finding, Node } from "@swarmkit/proto/types";
import { refuse, type SpecRefusal } from "../checks/refusal.ts";
import { serviceMarkers } from "../labels.ts";
import { nameSome } from "../parse/name-some.ts";
import { mixedManagersPolicy } from "../policies/cluster-policies.ts";
import { findUnawareManagers, type LeaderNeed } from "../policies/mixed-managers.ts";
import { type LeaderFeature, leaderFeatures, readPolicy } from "../policies/policy.ts";
import { findCluster, type SwarmState } from "../swarm-state.ts";
import { nodeName } from "../text/names.ts";
import { featureTable, findUses, type Verdict } from "./feature-table.ts";

const code = "unsupported-feature";
const consent = "accept the risk with 'swarmctl cluster update --allow-mixed-managers'";

export function isRefused(verdict: Verdict, cluster: ClusterSpec | undefined): boolean {
  if (verdict !== "consent") return verdict === "refuse";
  return cluster === undefined || !readPolicy(mixedManagersPolicy, cluster);
}

/** Judges the first use of policies. `policies` are the ones that a request sets. */
export function checkManagersSupport(
  policies: readonly LeaderNeed[],
  nodes: readonly Node[],
  cluster: ClusterSpec | undefined,
): SpecRefusal | undefined {
  for (const { label, leaderFeature } of policies) {
    if (!leaderFeature || !isRefused(featureTable[leaderFeature].firstUse, cluster)) continue;
    const unaware = findUnawareManagers(nodes, leaderFeature).join(", ");
    if (unaware === "") continue;
    const what =
      label === serviceMarkers.pod
        ? `${featureTable.pods.title} would be unsupported`
        : `label ${label} would be ignored`;
    return refuse(
      `${what} if one of these managers became the leader: ${unaware}; upgrade or demote them, or ${consent}`,
    );
  }
  return undefined;
}

/** Judges a use other than a policy, such as a restore. `--allow-mixed-managers` does not cover those. */
export function judgeFirstUse(nodes: readonly Node[], feature: LeaderFeature): readonly Finding[] {
  const unaware = nameSome(findUnawareManagers(nodes, feature));
  if (unaware === "") return [];
  const { consequence, firstUse, title } = featureTable[feature];
  const severity = firstUse === "warn" ? "warning" : "error";
  const risk = firstUse === "warn" ? ` (while one is the leader, ${consequence})` : "";
  const reason = `these managers do not support ${title}: ${unaware}${risk}`;
  return [{ code, severity, subject: feature, reason, remedy: "upgrade or demote them" }];
}

export function judgePromotion(state: SwarmState, node: Node): readonly Finding[] {
  const subject = nodeName(node);
  return leaderFeatures.flatMap((feature) => {
    const isUnaware = findUnawareManagers([{ ...node, role: "MANAGER" }], feature).length > 0;
    const text = isUnaware && describeGap(state, feature);
    if (!text) return [];
    const { promotion } = featureTable[feature];
    const isError = isRefused(promotion, findCluster(state)?.spec);
    return {
      code,
      severity: isError ? "error" : "warning",
      subject,
      reason: isError ? `cannot promote ${subject}, which ${text}` : `${subject} ${text}`,
      remedy: isError && promotion === "consent" ? `upgrade it, or ${consent}` : "upgrade it",
    };
  });
}

/** Continues a sentence about a node or a release that lacks the feature. Undefined if the feature is not in use. */
export function describeGap(
  state: SwarmState,
  feature: LeaderFeature,
  nowMs = 0,
): string | undefined {
  const uses = findUses(state, feature, nowMs);
  if (uses.length === 0) return undefined;
  const { consequence, title } = featureTable[feature];
  return `does not support ${title} (used by ${nameSome(uses)}), with the risk that ${consequence}`;
}
