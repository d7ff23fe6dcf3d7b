import type { Cluster, Network, NetworkSpec } from "@swarmkit/proto/types";
import { ingressName, predefinedLabel } from "@swarmkit/spec";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { IdSource } from "../lib/ids.ts";
import { emptyAnnotations, emptyMeta } from "../model/empty.ts";
import { fillNetworkKeys } from "../model/networks/network-keys.ts";
import { type ClusterInit, createCluster } from "../model/new-cluster.ts";
import { createNode } from "../model/new-node.ts";
import type { WriteTransaction } from "../store/types.ts";

/** Every engine has these built-in networks. A swarm network with the same name lets services use them. */
const predefinedNames = ["bridge", "host"] as const;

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

/** Creates the default ingress network for the routing mesh. */
export function newIngressNetwork(id: string): Network {
  const spec = { ...newSpec(ingressName), ingress: true, driverConfig: noDriver, ipam: noIpam };
  return { id, meta: emptyMeta, spec, pendingDelete: false };
}

/** Creates the swarm objects for the engines' built-in networks. */
export function newPredefinedNetworks(newId: () => string): readonly Network[] {
  return predefinedNames.map((name) => {
    const annotations = { ...emptyAnnotations, name, labels: { [predefinedLabel]: "true" } };
    const spec = { ...newSpec(name), annotations, driverConfig: { name, options: {} } };
    return { id: newId(), meta: emptyMeta, spec, pendingDelete: false };
  });
}

const noDriver = { name: "", options: {} };
const noIpam = { configs: [] };

function newSpec(name: string): NetworkSpec {
  return {
    annotations: { ...emptyAnnotations, name },
    ipv6Enabled: false,
    internal: false,
    attachable: false,
    ingress: false,
  };
}
