import type {
  Cluster,
  ClusterSpec,
  RootCA,
  UpdateClusterRequest,
  UpdateClusterResponse,
} from "@swarmkit/proto/types";
import { checkClusterSpec } from "@swarmkit/spec";
import { findAuthorityUrlFault } from "@swarmkit/spec/parse";
import { wireTexts } from "@swarmkit/spec/text";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { pruneBlacklist } from "./blacklist.ts";
import { checkClusterLabels } from "./check-policies.ts";
import { redactCluster } from "./clusters.ts";
import type { ControlContext } from "./context.ts";
import { checkNewPools } from "./free-subnets.ts";
import { nextJoinTokens } from "./join-tokens.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";
import { planRootChange, type RootPlan } from "./root-change.ts";
import { nextUnlockKeys } from "./unlock-key.ts";

/** Replaces the cluster spec and, on request, rotates the root CA, the join tokens and the unlock key. */
export function updateCluster(
  { clusterId, clusterVersion, spec, rotation }: UpdateClusterRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<UpdateClusterResponse> {
  const { now, randomBytes } = context;
  if (clusterId === "" || clusterVersion === undefined || spec === undefined) {
    return invalidArgument;
  }
  const refusal = checkClusterSpec(spec);
  if (refusal !== undefined) return refusal;
  const cluster = tx.get("cluster", clusterId);
  if (cluster === undefined) return notFound("cluster", clusterId);
  for (const { url } of spec.caConfig.externalCas) {
    const fault = findAuthorityUrlFault(url);
    if (fault !== undefined && !cluster.spec.caConfig.externalCas.some((old) => old.url === url))
      return refuse("invalid-argument", `invalid external CA: ${fault}`);
  }
  const mislabeled = checkClusterLabels(spec, cluster.spec, tx) ?? checkNewPools(spec, cluster, tx);
  if (mislabeled !== undefined) return mislabeled;
  const rootCa = decideRoot(cluster, spec, context);
  if (!rootCa.ok) return rootCa;
  const updated = tx.update("cluster", {
    ...cluster,
    meta: { ...cluster.meta, version: clusterVersion },
    spec,
    rootCa: {
      ...rootCa.value,
      joinTokens: nextJoinTokens(cluster.rootCa.joinTokens, rotation, randomBytes),
    },
    unlockKeys: nextUnlockKeys(cluster, { spec, rotation }, randomBytes),
    blacklistedCertificates: pruneBlacklist(cluster.blacklistedCertificates, cluster, now),
  });
  return toOutcome(updated, () => {
    const stored = tx.get("cluster", clusterId);
    return { cluster: stored && redactCluster(stored) };
  });
}

/**
 * Plans the root CA work that must precede the transaction, since generating keys, signing and contacting external CAs
 * are slow. Returns undefined if there is nothing to do or the update will be rejected anyway.
 */
export function planUpdate(
  { clusterId, clusterVersion, spec }: UpdateClusterRequest,
  view: ReadView,
  context: Pick<ControlContext, "now" | "checkRoot">,
): { readonly cluster: Cluster; readonly plan: RootPlan } | undefined {
  const cluster = view.get("cluster", clusterId);
  if (cluster === undefined || spec === undefined || checkClusterSpec(spec) !== undefined) return;
  if (cluster.meta.version.index !== clusterVersion?.index) return;
  const plan = planOf(cluster, spec, context);
  return plan.ok && !isIdle(plan.value) ? { cluster, plan: plan.value } : undefined;
}

/**
 * The prepared root is valid for only one version of the cluster object. Any other version is rejected as out of
 * sequence.
 */
function decideRoot(cluster: Cluster, spec: ClusterSpec, context: ControlContext): Outcome<RootCA> {
  const plan = planOf(cluster, spec, context);
  if (!plan.ok) return plan;
  if (isIdle(plan.value)) return succeed(cluster.rootCa);
  return context.preparedRoot ?? refuse("unknown", wireTexts.outOfSequence.format());
}

function planOf(
  { rootCa, spec: old }: Cluster,
  wanted: ClusterSpec,
  { now, checkRoot }: Pick<ControlContext, "now" | "checkRoot">,
): Outcome<RootPlan> {
  return planRootChange({ rootCa, old: old.caConfig, wanted: wanted.caConfig, now, checkRoot });
}

function isIdle({ change, demands }: RootPlan): boolean {
  return change.kind === "none" && demands.length === 0;
}
