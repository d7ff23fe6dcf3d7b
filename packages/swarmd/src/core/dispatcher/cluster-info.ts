import type { Cluster, EncryptionKey, Node, Peer, SessionMessage } from "@swarmkit/proto/types";
import { fromDuration } from "@swarmkit/spec";
import { reportTextOf } from "@swarmkit/spec/floating-ip";
import { readLogLimits } from "@swarmkit/spec/log-limits";
import { encodePlan, planFloatingIp } from "../floating-ip/plan.ts";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import { isEqual } from "../lib/equal.ts";
import type { Millis } from "../lib/time.ts";
import { encodeLogLimits } from "../log-search/session-limits.ts";
import type { ReadView } from "../store/types.ts";
import { heartbeatPeriodMsDefault, managerGoneMs } from "./limits.ts";
import { ManagerShares } from "./manager-shares.ts";

/**
 * The swarm-wide part of every session message: the managers, the network keys, the trust root and the extensions.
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
  #floatingIp: Uint8Array = new Uint8Array();
  #planForAll = "";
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

  /** Returns which nodes must be notified, if any. Only the nodes that report need the peers. */
  setFloatingIp(view: ReadView): ((node: Node) => boolean) | undefined {
    const plan = planFloatingIp(view);
    const field = encodePlan(plan);
    if (isEqual(field, this.#floatingIp)) return undefined;
    const before = this.#planForAll;
    this.#floatingIp = field;
    this.#planForAll = `${plan.address} ${plan.hasGateway}`;
    return (node) => before !== this.#planForAll || reportTextOf(node) !== undefined;
  }

  toMessage(sessionId: string, node: Node): SessionMessage {
    return {
      sessionId,
      node,
      managers: this.shares.weigh(this.#managers, this.absences.gone),
      networkBootstrapKeys: this.#networkKeys,
      RootCA: this.#rootCaPem,
      $unknown: [...this.#extensions, this.#floatingIp],
    };
  }
}

/** A period of zero or less would make agents send heartbeats in a busy loop, so the default is used instead. */
function heartbeatPeriodOf(cluster: Cluster): Millis {
  const period = cluster.spec.dispatcher.heartbeatPeriod;
  const periodMs = period === undefined ? 0 : fromDuration(period);
  return periodMs > 0 ? periodMs : heartbeatPeriodMsDefault;
}

/**
 * Tracks the managers that have been unreachable from the leader for so long that agents should avoid them. Every
 * change must be broadcast to all agents, so a restart or an occasional slow response does not count as an absence.
 */
class ManagerAbsences {
  /** When each unreachable manager will be considered gone. */
  readonly #deadlines = new DeadlineQueue();
  readonly #gone = new Set<string>();

  /** The node IDs of the managers that are considered gone. */
  get gone(): ReadonlySet<string> {
    return this.#gone;
  }

  /** Sets the complete list of unreachable managers. Returns true if a manager that was gone is reachable again. */
  setUnreachable(nodeIds: readonly string[], now: Millis): boolean {
    const goneCount = this.#gone.size;
    const known = [...this.#deadlines.keys(), ...this.#gone];
    for (const nodeId of known.filter((id) => !nodeIds.includes(id))) {
      this.#deadlines.delete(nodeId);
      this.#gone.delete(nodeId);
    }
    for (const nodeId of nodeIds.filter((id) => !known.includes(id))) {
      this.#deadlines.set(nodeId, now + managerGoneMs);
    }
    return this.#gone.size < goneCount;
  }

  /** Returns true if another manager is now considered gone. */
  tick(now: Millis): boolean {
    const due = this.#deadlines.takeDue(now);
    for (const nodeId of due) this.#gone.add(nodeId);
    return due.length > 0;
  }

  nextDeadline(): Millis | undefined {
    return this.#deadlines.next();
  }
}
