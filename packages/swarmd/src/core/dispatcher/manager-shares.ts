// Counts the agents connected to each manager, and derives the weights that agents use to choose a manager when they
// reconnect.
//
// An agent stays with a working manager, because moving would interrupt its log streams and exec sessions. A manager
// that recovers therefore has no agents, and without weights most agents would end up on one manager after two
// failures.
import type { Peer, WeightedPeer } from "@swarmkit/proto/types";
import { addCount } from "../lib/keyed.ts";
import {
  emptyManagerWeight,
  goneManagerWeight,
  managerWeight,
  weighedSessionsMin,
} from "./limits.ts";

export class ManagerShares {
  /** The manager through which each node's session is connected. */
  readonly #managerOf = new Map<string, string>();
  /** The number of sessions per manager. */
  readonly #counts = new Map<string, number>();

  set(nodeId: string, managerId: string): void {
    this.delete(nodeId);
    this.#managerOf.set(nodeId, managerId);
    addCount(this.#counts, managerId, 1);
  }

  delete(nodeId: string): void {
    const managerId = this.#managerOf.get(nodeId);
    if (managerId === undefined) return;
    this.#managerOf.delete(nodeId);
    addCount(this.#counts, managerId, -1);
  }

  /**
   * The further a manager is below an equal share of the agents, the higher its weight. Managers in `gone` get no
   * share.
   */
  weigh(peers: readonly Peer[], gone: ReadonlySet<string>): readonly WeightedPeer[] {
    const total = this.#managerOf.size;
    const sharing = peers.filter(({ nodeId }) => !gone.has(nodeId)).length;
    return peers.map((peer) => {
      if (gone.has(peer.nodeId)) return { peer, weight: goneManagerWeight };
      if (total < weighedSessionsMin) return { peer, weight: managerWeight };
      const lack = Math.max(0, 1 - (this.#countOf(peer.nodeId) * sharing) / total);
      return {
        peer,
        weight: Math.round(managerWeight + lack * (emptyManagerWeight - managerWeight)),
      };
    });
  }

  #countOf(managerId: string): number {
    return this.#counts.get(managerId) ?? 0;
  }
}
