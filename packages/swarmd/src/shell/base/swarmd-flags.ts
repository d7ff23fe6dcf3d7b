// What the command line says of this node, as every part of it is told.
import type { ExternalCA, GenericResource } from "@swarmkit/proto/types";
import type { HostPort } from "./address.ts";
import type { LogLevel } from "./log.ts";

/** What runs a node's tasks. */
export type ExecutorKind = "docker" | "process" | "fake";

export interface JoinFlags {
  /** Managers' `host:port`, at least one. */
  readonly addresses: readonly string[];
  /** Empty to ask without one. */
  readonly token: string;
  /** What the swarm's root certificate must be, as in join tokens, which have it themselves. */
  readonly rootDigest: string | undefined;
}

/** Where the Docker API is served. */
export type DockerApiAddress = {
  /** For those who may look, and change nothing. */
  readonly isReadOnly: boolean;
} & (
  | {
      readonly kind: "unix";
      readonly path: string;
      /** The number of the group that may connect; undefined for that of this process. */
      readonly group: number | undefined;
    }
  | {
      readonly kind: "tcp";
      readonly address: HostPort;
      /** In PEM: of the server, and who signs the clients' certificates. */
      readonly tls: Readonly<Record<"cert" | "key" | "ca", string>>;
    }
);

export interface SwarmdFlags {
  readonly logLevel: LogLevel;
  readonly stateDir: string;
  readonly join: JoinFlags | undefined;
  readonly engineAddress: string;
  /** True when the user named the engine: then it must be there. */
  readonly isEngineExplicit: boolean;
  readonly executor: ExecutorKind | "auto";
  readonly hostname: string | undefined;
  /** Port 0 lets the kernel choose. */
  readonly listenRemoteApi: HostPort;
  readonly advertiseRemoteApi: string | undefined;
  /** The IP address for overlay traffic; without it, the advertised one. */
  readonly dataPathAddress?: string | undefined;
  readonly listenControlApi: string;
  /** The number of the group that may use the control socket; undefined for that of this process. */
  readonly controlSocketGroup?: number | undefined;
  readonly listenDockerApi?: readonly DockerApiAddress[];
  /** Names of plugins. */
  readonly dockerApiAuthorization?: readonly string[];
  /** Where metrics are read, over HTTP; nowhere if undefined. */
  readonly listenMetrics: HostPort | undefined;
  /** Where profiles are recorded, over HTTP; nowhere if undefined. */
  readonly listenDebug: HostPort | undefined;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  readonly genericResources: readonly GenericResource[];
  readonly mustBeManager: boolean;
  /** A swarm that this node founds has its managers locked. */
  readonly autolock: boolean;
  /** A swarm that this node founds takes workers without a token and without asking. */
  readonly autoAcceptsWorkers: boolean;
  /** Who signs certificates of a swarm that this node founds, in place of the managers. */
  readonly externalCas: readonly ExternalCA[];
  /** Folder with the sockets of storage plug-ins. */
  readonly csiDir: string;
  /** Go on alone with this manager's data, without the other managers. */
  readonly forceNewCluster: boolean;
  /** The backup to found the swarm with. */
  readonly restore: string | undefined;
  /** What opens this node's keys, if they are locked. */
  readonly unlockKey: Uint8Array | undefined;
}

/** Path of the engine's socket. */
export function engineSocketOf({ engineAddress }: SwarmdFlags): string {
  return engineAddress.replace(/^unix:\/\//, "");
}
