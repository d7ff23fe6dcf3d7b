import type {
  Cluster,
  ClusterSpec,
  EncryptionKey,
  JoinTokens,
  KeyRotation,
  RootCA,
  UpdateClusterRequest,
  UpdateClusterResponse,
} from "@swarmkit/proto/types";
import { checkClusterSpec } from "@swarmkit/spec";
import { findAuthorityUrlFault } from "@swarmkit/spec/parse";
import { wireTexts } from "@swarmkit/spec/text";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { managerKeySubsystem, toManagerKey, unlockKeyBytes } from "../model/unlock-key.ts";
import { withNewSecret } from "../records/join-tokens.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { pruneBlacklist } from "./blacklist.ts";
import { checkClusterLabels } from "./check-policies.ts";
import { redactCluster } from "./clusters.ts";
import type { ControlContext, RandomBytes } from "./context.ts";
import { checkNewPools } from "./free-subnets.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";
import { planRootChange, type RootPlan } from "./root-change.ts";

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

/** Returns the join tokens, with new secrets for those being rotated. The root CA digest is unchanged. */
export function nextJoinTokens(
  tokens: JoinTokens,
  rotation: KeyRotation,
  randomBytes: RandomBytes,
): JoinTokens {
  const renew = (token: string): string => withNewSecret(token, randomBytes);
  return {
    ...tokens,
    worker: rotation.workerJoinToken ? renew(tokens.worker) : tokens.worker,
    manager: rotation.managerJoinToken ? renew(tokens.manager) : tokens.manager,
  };
}

/**
 * Returns the cluster's unlock keys after its spec changes to `spec` (swarmkit manager/controlapi/cluster.go). Enabling
 * autolock generates a key, rotation replaces it, and disabling autolock removes it. Keys of other subsystems are
 * preserved.
 */
function nextUnlockKeys(
  cluster: Cluster,
  { spec, rotation }: { readonly spec: ClusterSpec; readonly rotation: KeyRotation },
  randomBytes: RandomBytes,
): readonly EncryptionKey[] {
  const isManagers = ({ subsystem }: EncryptionKey): boolean => subsystem === managerKeySubsystem;
  const { unlockKeys } = cluster;
  if (!spec.encryptionConfig.autoLockManagers) return unlockKeys.filter((key) => !isManagers(key));
  const current = unlockKeys.find(isManagers);
  if (current === undefined) return [...unlockKeys, toManagerKey(randomBytes(unlockKeyBytes))];
  if (!rotation.managerUnlockKey) return unlockKeys;
  const replaced = { ...current, key: randomBytes(unlockKeyBytes) };
  return unlockKeys.map((key) => (key === current ? replaced : key));
}
