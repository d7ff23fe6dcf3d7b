import type { EndpointsMessage } from "@swarmkit/proto/types";
import { addTo, removeFrom } from "../lib/keyed.ts";
import type { Commit, ReadView } from "../store/types.ts";
import { EndpointFollower } from "./endpoint-follower.ts";
import { EndpointIndex, type IndexChange } from "./endpoint-index.ts";

/** The nodes that follow one manager, indexed by network so that a change reaches only the affected nodes. */
export class EndpointFollowers {
  /** Updated only while there is at least one follower. */
  #index = new EndpointIndex();
  readonly #byNode = new Map<string, Set<EndpointFollower>>();
  readonly #byNetwork = new Map<string, Set<EndpointFollower>>();
  /** The networks under which each follower is indexed. */
  readonly #networkIds = new Map<EndpointFollower, readonly string[]>();
  /** Followers that are waiting for this manager to catch up with their index. */
  readonly #silent = new Set<EndpointFollower>();

  get count(): number {
    return this.#networkIds.size;
  }

  /** `knownIndex` is the Raft index of the latest message that the node received. */
  add(nodeId: string, knownIndex: number, view: ReadView): EndpointFollower {
    if (this.count === 0) this.#index.start(view);
    const follower = new EndpointFollower(nodeId, knownIndex);
    addTo(this.#byNode, nodeId, follower);
    this.#silent.add(follower);
    this.#register(follower);
    return follower;
  }

  remove(follower: EndpointFollower): void {
    removeFrom(this.#byNode, follower.nodeId, follower);
    this.#silent.delete(follower);
    this.#unregister(follower);
    if (this.count === 0) this.#index = new EndpointIndex();
  }

  /**
   * Applies a commit and returns the followers that may need an update. `view` is the state after that commit, or a
   * later state.
   */
  handle(commit: Commit, view: ReadView): Iterable<EndpointFollower> {
    if (this.count === 0) return [];
    const { hasEngines } = this.#index;
    const noted = this.#note(this.#index.handle(commit, view));
    return this.#index.hasEngines === hasEngines ? noted : [...this.#networkIds.keys()];
  }

  /** Returns the next message for the node, or undefined if there is nothing to send. */
  nextMessage(follower: EndpointFollower, newestIndex: number): EndpointsMessage | undefined {
    if (follower.isBehind(newestIndex)) return undefined;
    this.#silent.delete(follower);
    return follower.toMessage(this.#index, newestIndex);
  }

  #note(changes: readonly IndexChange[]): ReadonlySet<EndpointFollower> {
    const noted = new Set(this.#silent);
    for (const change of changes) {
      // A node joins or leaves a network when its own endpoints change.
      const movers = this.#byNode.get(change.ownerId) ?? [];
      for (const mover of movers) this.#register(mover);
      for (const followers of [movers, this.#byNetwork.get(change.networkId) ?? []]) {
        for (const follower of followers) if (follower.note(change)) noted.add(follower);
      }
    }
    return noted;
  }

  #register(follower: EndpointFollower): void {
    this.#unregister(follower);
    // A node may rejoin a network before it is notified that it left, and then needs the changes made in between.
    const networkIds = [...this.#index.networksOf(follower.nodeId), ...follower.toldNetworkIds];
    for (const id of networkIds) addTo(this.#byNetwork, id, follower);
    this.#networkIds.set(follower, networkIds);
  }

  #unregister(follower: EndpointFollower): void {
    for (const id of this.#networkIds.get(follower) ?? []) {
      removeFrom(this.#byNetwork, id, follower);
    }
    this.#networkIds.delete(follower);
  }
}
