import type { Cluster } from "@swarmkit/proto/types";
import type { IdSource } from "../lib/ids.ts";
import { fillNetworkKeys } from "../model/network-keys.ts";
import { type ClusterInit, createCluster } from "../model/new-cluster.ts";
import { createNode } from "../model/new-node.ts";
import { findCluster } from "../store/find-cluster.ts";
import type { WriteTransaction } from "../store/types.ts";
import { newIngressNetwork, newPredefinedNetworks } from "./new-networks.ts";

/** Whether the store contains an initialized swarm. */
export type BootstrapResult =
  | { readonly ok: true; readonly cluster: Cluster }
  /** Initialization was interrupted: there is no cluster object and no data from which to create one. */
  | { readonly ok: false };

export interface BootstrapOptions {
  readonly nodeId: string;
  readonly clusterInit: ClusterInit | undefined;
  readonly ids: IdSource;
  readonly randomBytes: (length: number) => Uint8Array;
}

/**
 * The first write of every new leader. Ensures that the cluster object and the manager's own node object exist
 * (swarmkit manager/manager.go, becomeLeader). The node's role is set immediately, whereas SwarmKit leaves that to the
 * role manager.
 */
export function bootstrap(
  transaction: WriteTransaction,
  options: BootstrapOptions,
): BootstrapResult {
  const { nodeId, clusterInit, ids, randomBytes } = options;
  const existing = findCluster(transaction);
  if (existing === undefined && clusterInit === undefined) return { ok: false };
  const cluster = existing ?? createCluster(clusterInit as ClusterInit);
  if (existing === undefined) {
    transaction.create("cluster", { ...cluster, ...fillNetworkKeys(cluster, randomBytes) });
    transaction.create("network", newIngressNetwork(ids()));
  }
  // If a network with the same name exists, the create fails and is ignored, as in SwarmKit.
  for (const network of newPredefinedNetworks(ids)) transaction.create("network", network);
  if (transaction.get("node", nodeId) === undefined) {
    const node = createNode({ id: nodeId, desiredRole: "MANAGER", availability: "ACTIVE" });
    transaction.create("node", {
      ...node,
      role: "MANAGER",
      certificate: { ...node.certificate, status: { state: "ISSUED", err: "" } },
    });
  }
  return { ok: true, cluster };
}
