import type { Cluster, EncryptionKey, Node, Peer, SessionMessage } from "@swarmkit/proto/types";
import { fromDuration } from "@swarmkit/spec";
import { readLogLimits } from "@swarmkit/spec/log-limits";
import { isEqual } from "../lib/equal.ts";
import type { Millis } from "../lib/time.ts";
import { encodeLogLimits } from "../log-search/session-limits.ts";
import { heartbeatPeriodMsDefault } from "./limits.ts";
import { ManagerAbsences } from "./manager-absences.ts";
import { ManagerShares } from "./manager-shares.ts";

/**
 * The swarm-wide part of every session message: the managers, the network keys, the trust root and the log limits.
 * Every message carries all of them, because agents treat an omitted section as empty.
 */
export class ClusterInfo {
  /** The shares change with every session, so they trigger no message of their own and are sent with the next one. */
  readonly shares: ManagerShares = new ManagerShares();
  readonly absences: ManagerAbsences = new ManagerAbsences();
  #managers: readonly Peer[] = [];
  #networkKeys: readonly EncryptionKey[] = [];
  #rootCaPem: Uint8Array = new Uint8Array();
  #extensions: readonly Uint8Array[] = [];
  #heartbeatPeriodMs: Millis = heartbeatPeriodMsDefault;

  get heartbeatPeriodMs(): Millis {
    return this.#heartbeatPeriodMs;
  }

  /** Returns true if agents must be notified. */
  setManagers(managers: readonly Peer[]): boolean {
    if (isEqual(managers, this.#managers)) return false;
    this.#managers = managers;
    return true;
  }

  /** Updates the values from the cluster object. Returns true if agents must be notified. */
  setCluster(cluster: Cluster): boolean {
    this.#heartbeatPeriodMs = heartbeatPeriodOf(cluster);
    const { networkBootstrapKeys, rootCa } = cluster;
    const extensions = [encodeLogLimits(readLogLimits(cluster.spec))];
    const isSame =
      isEqual(extensions, this.#extensions) &&
      isEqual(networkBootstrapKeys, this.#networkKeys) &&
      isEqual(rootCa.caCert, this.#rootCaPem);
    this.#networkKeys = networkBootstrapKeys;
    this.#rootCaPem = rootCa.caCert;
    this.#extensions = extensions;
    return !isSame;
  }

  toMessage(sessionId: string, node: Node): SessionMessage {
    return {
      sessionId,
      node,
      managers: this.shares.weigh(this.#managers, this.absences.gone),
      networkBootstrapKeys: this.#networkKeys,
      RootCA: this.#rootCaPem,
      $unknown: this.#extensions,
    };
  }
}

/** A period of zero or less would make agents send heartbeats in a busy loop, so the default is used instead. */
function heartbeatPeriodOf(cluster: Cluster): Millis {
  const period = cluster.spec.dispatcher.heartbeatPeriod;
  const periodMs = period === undefined ? 0 : fromDuration(period);
  return periodMs > 0 ? periodMs : heartbeatPeriodMsDefault;
}
