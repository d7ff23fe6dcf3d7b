// Shares overlay networks with Docker Engine nodes: imports their endpoints from gossip, and announces this node and
// its tasks.
import { randomBytes } from "node:crypto";
import type { NetworkDb } from "../../../core/gossip/network-db.ts";
import { readEndpoints } from "../../../core/gossip/records.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { announce, planAnnouncements } from "../../../core/network/announcements.ts";
import type { EndpointMap } from "../../../core/network/endpoint-map.ts";
import { toOverlayRecords } from "../../../core/network/engine-endpoints.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import type { GossipListener, SwarmGossip } from "../../gossip/swarm-gossip.ts";

/** Time for peers to learn that this node has joined a network. */
const settleMs: Millis = 1000;
/** How long to wait, when alone in a network, for a peer that has this node's entries from before a restart. */
const aloneMs: Millis = 3000;
/** The maximum wait for those entries. */
const settleMsMax: Millis = 10_000;
/** The polling interval while a network settles. */
const lookMs: Millis = 250;
/** Updates arrive in bursts and are batched for this long. */
const gatherMs: Millis = 50;
/** The delay that Docker Engine nodes allow between disabling a container and stopping it. */
const drainMs: Millis = 2000;

export interface GossipFeedOptions {
  readonly clock: Clock;
  readonly gossip: SwarmGossip;
  readonly map: EndpointMap;
  /** Called when the map has changed or the networks have settled. */
  readonly changed: () => void;
  /** Called when the first Docker Engine node is reached. */
  readonly met: () => void;
}

export class GossipFeed implements GossipListener {
  readonly #options: GossipFeedOptions;
  readonly #closing = new AbortController();
  /** When this node joined each network. */
  readonly #joinedAt = new Map<string, Millis>();
  /** The last announced revision of each network. */
  readonly #announced = new Map<string, number>();
  readonly #withdrawn = new Set<string>();
  readonly #heardOf = new Set<string>();
  #nodeId = "";
  #isStarted = false;
  #isGathering = false;
  #isWaiting = false;

  constructor(options: GossipFeedOptions) {
    this.#options = options;
    options.gossip.listen(this);
  }

  /** Starts gossiping. Call this once the swarm has Docker Engine nodes. */
  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    this.#options.gossip.join();
    this.update(this.#nodeId);
  }

  stop(): void {
    this.#closing.abort();
  }

  /** True once the gossip state of all of this node's networks has been received. */
  get isSettled(): boolean {
    const { gossip } = this.#options;
    const isSettled = gossip.act(({ networks }, now) =>
      this.#networkIds().every((id) => this.#isSettledIn(id, networks, now)),
    );
    return gossip.hasMet && isSettled === true;
  }

  #isSettledIn(networkId: string, networks: NetworkDb, now: Millis): boolean {
    const sinceMs = now - (this.#joinedAt.get(networkId) ?? now);
    if (sinceMs >= settleMsMax) return true;
    if (networks.hasHeard(networkId)) return sinceMs >= settleMs;
    const isAlone = this.#options.gossip.hasMet && networks.peers.activeIn(networkId).length === 0;
    return isAlone && sinceMs >= aloneMs;
  }

  /** Joins, leaves and announces networks after a possible change to the map. */
  update(nodeId: string): void {
    this.#nodeId = nodeId;
    if (!this.#isStarted || this.#closing.signal.aborted) return;
    const { gossip, map } = this.#options;
    const networkIds = new Set(this.#networkIds());
    gossip.act((member, now) => {
      for (const id of member.networks.networks) {
        if (networkIds.has(id)) continue;
        member.leave(id, now);
        this.#joinedAt.delete(id);
        this.#announced.delete(id);
      }
      for (const id of networkIds) {
        if (!member.networks.isIn(id)) {
          member.join(id, now);
          this.#joinedAt.set(id, now);
        }
        if (this.#announced.get(id) === map.revisionOf(id)) continue;
        if (!this.#isSettledIn(id, member.networks, now)) {
          this.#updateLater();
          continue;
        }
        const node = { id: nodeId, withdrawn: this.#withdrawn };
        const makeKey = (): string => randomBytes(32).toString("hex");
        announce(member.networks, id, planAnnouncements(map, id, node), { makeKey, now });
        this.#announced.set(id, map.revisionOf(id));
      }
    });
    for (const taskId of this.#withdrawn) {
      if (map.endpointsOfTask(taskId).length === 0) this.#withdrawn.delete(taskId);
    }
  }

  /** Resolves when Docker Engine nodes have stopped routing new connections to a local task. */
  async drained(taskId: string): Promise<void> {
    const { clock, gossip, map } = this.#options;
    const endpoints = map.endpointsOfTask(taskId);
    const isShared = gossip.act(({ networks: { peers } }) =>
      endpoints.some(({ networkId }) => peers.activeIn(networkId).length > 0),
    );
    if (isShared !== true) return;
    this.#withdrawn.add(taskId);
    for (const { networkId } of endpoints) this.#announced.delete(networkId);
    this.update(this.#nodeId);
    await pause(clock, drainMs, this.#closing.signal);
  }

  opened(): void {
    this.#joinedAt.clear();
    this.#announced.clear();
    this.update(this.#nodeId);
  }

  met(): void {
    this.#options.met();
  }

  changed(networkIds: readonly string[]): void {
    for (const id of networkIds) this.#heardOf.add(id);
    if (this.#isGathering) return;
    this.#isGathering = true;
    this.#after(gatherMs, () => {
      this.#isGathering = false;
      this.#takeOver();
    });
  }

  #takeOver(): void {
    const { changed, gossip, map } = this.#options;
    const networkIds = [...this.#heardOf];
    this.#heardOf.clear();
    gossip.act(({ networks }) => {
      for (const id of networkIds) {
        const others = networks.entriesOf(id).filter(({ owner }) => owner !== networks.own);
        map.hear(id, toOverlayRecords(id, readEndpoints(others)));
      }
    });
    changed();
  }

  #updateLater(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    this.#after(lookMs, () => {
      this.#isWaiting = false;
      this.update(this.#nodeId);
      if (this.isSettled) this.#options.changed();
    });
  }

  #after(durationMs: Millis, act: () => void): void {
    const { signal } = this.#closing;
    void pause(this.#options.clock, durationMs, signal).then(() => {
      if (!signal.aborted) act();
    });
  }

  /** Returns the networks in which this node has an endpoint of its own. */
  #networkIds(): readonly string[] {
    const { map } = this.#options;
    return [...map.networks.keys()].filter((id) =>
      map.endpointsOf(id).some(({ nodeId, taskId }) => nodeId === this.#nodeId && taskId === ""),
    );
  }
}
