import type { Cluster, EncryptionKey, Node, Peer, SessionMessage } from "@swarmkit/proto/types";
import { fromDuration } from "@swarmkit/spec";
import { isEqual } from "../lib/equal.ts";
import type { Millis } from "../lib/time.ts";
import { heartbeatPeriodMsDefault } from "./limits.ts";
import { ManagerAbsences } from "./manager-absences.ts";
import { ManagerShares } from "./manager-shares.ts";

/**
 * What every session message tells besides the node itself: the managers, the network keys, the trust
 * root. Every message carries all of it, as agents take an absent section for an empty one.
 */
export class ClusterFacts {
  /** Agents hear of them with their next message: these change with every session. */
  readonly shares: ManagerShares = new ManagerShares();
  readonly absences: ManagerAbsences = new ManagerAbsences();
  #managers: readonly Peer[] = [];
  #networkKeys: readonly EncryptionKey[] = [];
  #rootCaPem: Uint8Array = new Uint8Array();
  #heartbeatPeriodMs: Millis = heartbeatPeriodMsDefault;

  get heartbeatPeriodMs(): Millis {
    return this.#heartbeatPeriodMs;
  }

  /** True when agents are to be told. */
  setManagers(managers: readonly Peer[]): boolean {
    if (isEqual(managers, this.#managers)) return false;
    this.#managers = managers;
    return true;
  }

  /** Takes over the cluster object. True when agents are to be told of a part of it. */
  setCluster(cluster: Cluster): boolean {
    this.#heartbeatPeriodMs = heartbeatPeriodOf(cluster);
    const { networkBootstrapKeys, rootCa } = cluster;
    const isSame =
      isEqual(networkBootstrapKeys, this.#networkKeys) && isEqual(rootCa.caCert, this.#rootCaPem);
    this.#networkKeys = networkBootstrapKeys;
    this.#rootCaPem = rootCa.caCert;
    return !isSame;
  }

  toMessage(sessionId: string, node: Node): SessionMessage {
    return {
      sessionId,
      node,
      managers: this.shares.weigh(this.#managers, this.absences.gone),
      networkBootstrapKeys: this.#networkKeys,
      RootCA: this.#rootCaPem,
    };
  }
}

/** A period of zero or less would have agents beat without pause: it counts as not given. */
function heartbeatPeriodOf(cluster: Cluster): Millis {
  const period = cluster.spec.dispatcher.heartbeatPeriod;
  const periodMs = period === undefined ? 0 : fromDuration(period);
  return periodMs > 0 ? periodMs : heartbeatPeriodMsDefault;
}
