import type { Cluster, ExternalCA, JoinTokens } from "@swarmkit/proto/types";
import { toDuration } from "@swarmkit/spec";
import { type AddressPools, addressPoolsOf } from "@swarmkit/spec/overlay";
import { emptyAnnotations, emptyMeta } from "./empty.ts";
import { toManagerKey } from "./unlock-key.ts";

/** Node certificates are valid for 90 days by default. */
const nodeCertificateExpiryMs = 90 * 24 * 3_600_000;
const heartbeatPeriodMs = 5000;
const taskHistoryRetentionLimit = 5;
const snapshotInterval = 10_000;
const logEntriesForSlowFollowers = 500;

/** The data from which a manager initializes a new swarm. */
export interface ClusterInit {
  /** The cluster ID, which is also the organization in all of the swarm's certificates. */
  readonly id: string;
  readonly rootCertificatePem: Uint8Array;
  readonly rootKeyPem: Uint8Array;
  /** The digest of the root certificate's PEM bytes, as `sha256:HEX`. */
  readonly rootDigest: string;
  readonly joinTokens: JoinTokens;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  /** External CAs that sign certificates instead of the managers. */
  readonly externalCas?: readonly ExternalCA[] | undefined;
  /** If set, autolock is enabled from the start. */
  readonly unlockKey?: Uint8Array | undefined;
  /** If true, workers can join without a token or an operator's approval. */
  readonly autoAcceptsWorkers?: boolean;
  readonly addressPools?: AddressPools | undefined;
}

/** Creates the cluster object with SwarmKit's defaults (swarmkit manager/manager.go). */
export function createCluster(clusterInit: ClusterInit): Cluster {
  return {
    id: clusterInit.id,
    meta: emptyMeta,
    spec: {
      annotations: { ...emptyAnnotations, name: "default" },
      acceptancePolicy: {
        policies: clusterInit.autoAcceptsWorkers ? [{ role: "WORKER", autoaccept: true }] : [],
      },
      orchestration: { taskHistoryRetentionLimit },
      raft: {
        snapshotInterval,
        keepOldSnapshots: 0,
        logEntriesForSlowFollowers,
        heartbeatTick: clusterInit.heartbeatTicks,
        electionTick: clusterInit.electionTicks,
      },
      dispatcher: { heartbeatPeriod: toDuration(heartbeatPeriodMs) },
      caConfig: {
        nodeCertExpiry: toDuration(nodeCertificateExpiryMs),
        externalCas: clusterInit.externalCas ?? [],
        signingCaCert: new Uint8Array(),
        signingCaKey: new Uint8Array(),
        forceRotate: 0,
      },
      taskDefaults: {},
      encryptionConfig: { autoLockManagers: clusterInit.unlockKey !== undefined },
    },
    rootCa: {
      caKey: clusterInit.rootKeyPem,
      caCert: clusterInit.rootCertificatePem,
      caCertHash: clusterInit.rootDigest,
      joinTokens: clusterInit.joinTokens,
      rootRotation: undefined,
      lastForcedRotation: 0,
    },
    networkBootstrapKeys: [],
    encryptionKeyLamportClock: "0",
    blacklistedCertificates: {},
    unlockKeys: clusterInit.unlockKey === undefined ? [] : [toManagerKey(clusterInit.unlockKey)],
    fips: false,
    ...toStoredPools(clusterInit.addressPools),
    VXLANUDPPort: 0,
  };
}

/** SwarmKit reads the two fields only together. */
function toStoredPools(
  wanted: AddressPools = { defaultAddressPool: [], subnetSize: 0 },
): AddressPools {
  return wanted.defaultAddressPool.length > 0 || wanted.subnetSize > 0
    ? addressPoolsOf(wanted)
    : wanted;
}
