import type { Cluster } from "@swarmkit/proto/types";
import { addressPoolsOf, hasAddressPools } from "@swarmkit/spec/overlay";
import { acceptsWorkers } from "../../../core/ca/admission.ts";
import type { Logger } from "../../base/log.ts";
import type { SwarmdFlags } from "../../base/swarmd-flags.ts";
import type { ManagerListeners } from "../services/manager-listeners.ts";
import type { KeyKeeper } from "./key-keeper.ts";

export interface ClusterFollowerOptions {
  readonly flags: SwarmdFlags;
  readonly log: Logger;
  readonly keyKeeper: Pick<KeyKeeper, "handleCluster">;
  readonly listeners: Pick<ManagerListeners, "disconnect">;
}

/** Applies the settings in the cluster object to this manager, whether or not it is the leader. */
export class ClusterFollower {
  readonly #options: ClusterFollowerOptions;
  /** The cluster object that was last applied. */
  #cluster: Cluster | undefined;

  constructor(options: ClusterFollowerOptions) {
    this.#options = options;
  }

  /** Call after every commit, because a restored snapshot can change the cluster object without an event. */
  look(cluster: Cluster | undefined): void {
    if (cluster === this.#cluster || cluster === undefined) return;
    const { keyKeeper, listeners } = this.#options;
    tellAutoAccept({ before: this.#cluster, cluster, ...this.#options });
    const { flags, log } = this.#options;
    const pools = [addressPoolsOf(cluster), cluster];
    if (!this.#cluster && !pools.some((known) => hasAddressPools(known, flags.addressPools))) {
      log.warn(
        "--default-addr-pool applies only when a swarm is initialized; for this swarm, run `swarmctl cluster update --default-addr-pool`",
      );
    }
    this.#cluster = cluster;
    keyKeeper.handleCluster(cluster);
    // A removed node's certificate still passes TLS verification, so its connections are closed explicitly.
    const removed = cluster.blacklistedCertificates;
    listeners.disconnect((nodeId) => Object.hasOwn(removed, nodeId));
  }
}

/** Logs on every manager when auto-accept is enabled, with a warning about the consequences, or disabled. */
function tellAutoAccept(options: {
  /** The previous cluster object; undefined when this manager has just started. */
  readonly before: Cluster | undefined;
  readonly cluster: Cluster;
  readonly flags: SwarmdFlags;
  readonly log: Logger;
}): void {
  const { before, cluster, flags, log } = options;
  const isOn = acceptsWorkers(cluster);
  const wasOn = before !== undefined && acceptsWorkers(before);
  const command = "`swarmctl cluster update default --auto-accept";
  if (isOn && !wasOn) {
    const meaning =
      "any host that can reach a manager can join as a worker without a token or approval, and " +
      "then receive tasks and any data that they contain";
    log.warn(
      `workers are accepted automatically: ${meaning}; to disable this, run ${command} none\``,
    );
  } else if (wasOn && !isOn) {
    log.info("workers are no longer accepted automatically");
  } else if (before === undefined && flags.autoAcceptsWorkers) {
    log.warn(
      `--auto-accept applies only when a swarm is initialized; for this swarm, run ${command} worker\``,
    );
  }
}
