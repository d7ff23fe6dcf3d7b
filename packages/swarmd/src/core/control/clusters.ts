import type {
  CAConfig,
  Cluster,
  GetClusterRequest,
  GetClusterResponse,
  ListClustersRequest,
  ListClustersResponse,
  RootCA,
} from "@swarmkit/proto/types";
import { addressPoolsOf, defaultPort } from "@swarmkit/spec/overlay";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";
import { getById, mapValue, traitsOf } from "./find-objects.ts";
import { selectAll } from "./select.ts";

export function getCluster(
  { clusterId }: GetClusterRequest,
  view: ReadView,
): Outcome<GetClusterResponse> {
  return mapValue(getById(view, "cluster", clusterId), (cluster) => ({
    cluster: redactCluster(cluster),
  }));
}

export function listClusters(
  { filters }: ListClustersRequest,
  view: ReadView,
): Outcome<ListClustersResponse> {
  return succeed({ clusters: selectAll(view, traitsOf("cluster"), filters).map(redactCluster) });
}

/**
 * Returns the cluster without its confidential fields. Fields are listed explicitly, so that new or unknown ones stay
 * hidden. Private keys, network keys, their Lamport clock and unlock keys are omitted. Join tokens are included,
 * because this is how users retrieve them.
 */
export function redactCluster(cluster: Cluster): Cluster {
  return {
    id: cluster.id,
    meta: cluster.meta,
    spec: { ...cluster.spec, caConfig: redactCaConfig(cluster.spec.caConfig) },
    rootCa: redactRootCa(cluster.rootCa),
    networkBootstrapKeys: [],
    encryptionKeyLamportClock: "0",
    blacklistedCertificates: cluster.blacklistedCertificates,
    unlockKeys: [],
    fips: false,
    ...addressPoolsOf(cluster),
    VXLANUDPPort: cluster.VXLANUDPPort || defaultPort,
  };
}

function redactCaConfig(config: CAConfig): CAConfig {
  return {
    nodeCertExpiry: config.nodeCertExpiry,
    externalCas: config.externalCas,
    signingCaCert: new Uint8Array(),
    signingCaKey: new Uint8Array(),
    forceRotate: config.forceRotate,
  };
}

function redactRootCa(rootCa: RootCA): RootCA {
  const { rootRotation } = rootCa;
  return {
    caKey: new Uint8Array(),
    caCert: rootCa.caCert,
    caCertHash: rootCa.caCertHash,
    joinTokens: rootCa.joinTokens,
    rootRotation: rootRotation && {
      caKey: new Uint8Array(),
      caCert: rootRotation.caCert,
      crossSignedCaCert: rootRotation.crossSignedCaCert,
    },
    lastForcedRotation: rootCa.lastForcedRotation,
  };
}
