// How many agents each manager has, and from that where agents had best turn when they need another one.
//
// An agent stays with a manager that works: a move would end its tasks' logs and execs. So a manager that is back has no
// agents, and without weights most would be with one manager after two failures.
import type { Peer, WeightedPeer } from "@swarmkit/proto/types";
import {
  emptyManagerWeight,
  goneManagerWeight,
  managerWeight,
  weighedSessionsMin,
} from "./limits.ts";

export class ManagerShares {
  /** By node: the manager through which its session came. */
  readonly #managerOf = new Map<string, string>();
  /** By manager: how many those are. */
  readonly #counts = new Map<string, number>();

  set(nodeId: string, managerId: string): void {
    this.delete(nodeId);
    this.#managerOf.set(nodeId, managerId);
    this.#counts.set(managerId, this.#countOf(managerId) + 1);
  }

  delete(nodeId: string): void {
    const managerId = this.#managerOf.get(nodeId);
    if (managerId === undefined) return;
    this.#managerOf.delete(nodeId);
    const count = this.#countOf(managerId) - 1;
    if (count === 0) this.#counts.delete(managerId);
    else this.#counts.set(managerId, count);
  }

  /** A manager weighs the more, the more it lacks of an equal share. Those that are `gone` have none. */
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
