// The parsed command-line configuration, shared by all components of the node.

import type { Cluster, ExternalCA, GenericResource } from "@swarmkit/proto/types";
import type { Permission } from "@swarmkit/spec/policies";
import type { LogLevel } from "./log.ts";
import type { HostPort } from "./net/address.ts";

/** How a node runs its tasks. */
export type ExecutorKind = "docker" | "process" | "fake";

export interface JoinFlags {
  /** `host:port` of at least one manager. */
  readonly addresses: readonly string[];
  /** Empty to join without a token. */
  readonly token: string;
  /** The expected digest of the CA certificate, in join token format. Only used without a token. */
  readonly rootDigest: string | undefined;
}

/** A listen address for the Docker API. */
export type DockerApiAddress = {
  /** Whether the address allows only read requests. */
  readonly isReadOnly: boolean;
} & (
  | {
      readonly kind: "unix";
      readonly path: string;
      /** GID of the group that may connect. Defaults to the group of this process. */
      readonly group: number | undefined;
    }
  | {
      readonly kind: "tcp";
      readonly address: HostPort;
      /** The server's certificate and key, and the CA for client certificates, in PEM format. */
      readonly tls: Readonly<Record<"cert" | "key" | "ca", string>>;
    }
);

export interface SwarmdFlags {
  readonly logLevel: LogLevel;
  readonly stateDir: string;
  readonly join: JoinFlags | undefined;
  readonly engineAddress: string;
  readonly executor: ExecutorKind | "auto";
  readonly hostname: string | undefined;
  /** Port 0 lets the kernel choose. */
  readonly listenRemoteApi: HostPort;
  readonly advertiseRemoteApi: string | undefined;
  /** The IP address for overlay traffic. Defaults to the advertised address. */
  readonly dataPathAddress?: string | undefined;
  readonly listenControlApi: string;
  /** GID of the group that may use the control socket. Defaults to the group of this process. */
  readonly controlSocketGroup?: number | undefined;
  readonly listenDockerApi?: readonly DockerApiAddress[];
  /** Names of authorization plugins. */
  readonly dockerApiAuthorization?: readonly string[];
  /** TLS address for users, on managers; undefined if disabled. */
  readonly listenUsers?: HostPort | undefined;
  /** The address and zone of the DNS server, on managers; undefined if disabled. */
  readonly listenDns?: { readonly address: HostPort; readonly origin: string } | undefined;
  /** HTTP address for metrics; undefined if disabled. */
  readonly listenMetrics: HostPort | undefined;
  /** HTTP address for the health checks of load balancers; undefined if disabled. */
  readonly listenHealth?: HostPort | undefined;
  /** The executable to run when this node takes the floating IP. */
  readonly floatingIpTakeover?: string | undefined;
  /** HTTP address for profiles; undefined if disabled. */
  readonly listenDebug: HostPort | undefined;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  readonly genericResources: readonly GenericResource[];
  /** The host access that tasks on this node may have. */
  readonly allowed: readonly Permission[];
  /** If there are any, a task's image must be signed with one of these keys, given as base64 DER. */
  readonly signatureKeys: readonly string[];
  readonly mustBeManager: boolean;
  /** Enables autolock in a swarm that this node initializes. */
  readonly autolock: boolean;
  /** Makes a swarm that this node initializes accept workers without a token or approval. */
  readonly autoAcceptsWorkers: boolean;
  /** The address pools of a swarm that this node initializes. */
  readonly addressPools: Pick<Cluster, "defaultAddressPool" | "subnetSize">;
  /** External CAs that sign certificates in a swarm that this node initializes. */
  readonly externalCas: readonly ExternalCA[];
  /** Directory that contains the sockets of storage plugins. */
  readonly csiDir: string;
  readonly providerDir: string;
  /** Makes this node the only manager, keeping its data. */
  readonly forceNewCluster: boolean;
  /** The backup file to restore the swarm from. */
  readonly restore: string | undefined;
  /** The key that decrypts this node's keys, if they are locked. */
  readonly unlockKey: Uint8Array | undefined;
}

/** Path of the engine's socket. */
export function engineSocketOf({ engineAddress }: SwarmdFlags): string {
  return engineAddress.replace(/^unix:\/\//, "");
}
