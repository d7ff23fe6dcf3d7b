import type { TLSSocket } from "node:tls";
import type { CertificateIdentity, Peer } from "../../core/ca/authorize.ts";
import type { IdSource } from "../../core/lib/ids.ts";
import type { Prng } from "../../core/lib/prng.ts";
import type { ClusterInit } from "../../core/model/new-cluster.ts";
import type { Clock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";
import type { Meter } from "../base/metrics/meter.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import type { SwarmGossip } from "../gossip/swarm-gossip.ts";
import type { SecurityConfig } from "../identity/security-config.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import type { StoragePlugins } from "../plugins/csi/storage-plugins.ts";
import type { PluginFinder } from "../plugins/plugin-finder.ts";

export interface ManagerOptions {
  readonly security: SecurityConfig;
  /** The settings of a new swarm; undefined if this manager is already a member of a swarm or is joining one. */
  readonly clusterInit: ClusterInit | undefined;
  /** True if this node has never run tasks, so its log may come from an interrupted initialization. */
  readonly mayBeUninitialized: boolean;
  /** `host:port` of the manager through which to join the Raft group if there is no log yet. */
  readonly joinAddress: string | undefined;
  /** Addresses of the managers known to this node, whether or not they are in its log. */
  readonly otherManagers: () => readonly string[];
  readonly flags: SwarmdFlags;
  readonly paths: StatePaths;
  readonly clock: Clock;
  readonly ids: IdSource;
  readonly prng: Prng;
  readonly plugins: PluginFinder;
  /** The gossip protocol that Docker Engine nodes use for overlay networks. */
  readonly gossip: Pick<SwarmGossip, "join">;
  readonly meter: Meter;
  readonly log: Logger;
  /** The plugins that create cluster volumes while this manager is the leader. */
  readonly storagePlugins: StoragePlugins;
  /**
   * Takes over a connection of the users' listener that is not gRPC. The listener still closes it when the key loses
   * or changes its rights. Without this function, such connections are closed.
   */
  readonly serveDockerApi?: (socket: TLSSocket, peer: Extract<Peer, { kind: "key" }>) => void;
  /** Takes over the connections that other nodes open to move a volume. */
  readonly links?: { accept(socket: TLSSocket, peer: CertificateIdentity): void };
  /** Called on an unrecoverable error. The process must exit. */
  fatal(error: Error): void;
  /** Called when this manager has been removed from the Raft group. */
  removed(): void;
  /** Called when another host has this manager's identity and the other managers follow that host. */
  copied(): void;
  /** Requests a new certificate, because the current private key was stored unencrypted. */
  renewCertificate(): void;
}

/** The result of starting a manager. */
export type ManagerStart =
  | "serving"
  /** Initialization of the swarm in this state directory was interrupted, and the swarm was never used. */
  | "uninitialized";
