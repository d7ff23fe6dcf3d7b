// Tracks which peers are in which networks. A failed peer keeps its networks for a while and rejoins them when it
// recovers. A peer that has left is in no network.
import { isEqual } from "../lib/equal.ts";
import { addTo, removeFrom } from "../lib/keyed.ts";
import type { Millis } from "../lib/time.ts";
import type { GossipAddress } from "./wire/member-messages.ts";

/** Long enough for peers to have dropped the network's entries. */
const leftNetworkKeptMs: Millis = 30 * 60_000 + 25_000;
const gonePeerKeptMs: Millis = 24 * 3_600_000;
/** An engine takes a new name at each start, so one that keeps restarting leaves thousands of peers in a day. */
export const leftPeersMax = 1000;
/** Maximum number of networks per peer. */
const networksMax = 10_000;

type PeerState = "active" | "failed" | "left";

interface Peer {
  address: GossipAddress;
  state: PeerState;
  /** Lamport time of the peer's latest node event. */
  time: number;
  goneSince: Millis;
  readonly networks: Map<string, Attachment>;
}

export interface Attachment {
  readonly time: number;
  readonly isLeaving: boolean;
  readonly since: Millis;
}

export function isExpired({ isLeaving, since }: Attachment, now: Millis): boolean {
  return isLeaving && since + leftNetworkKeptMs <= now;
}

export class Peers {
  readonly #peers = new Map<string, Peer>();
  /** Active peers by network. */
  readonly #active = new Map<string, Set<string>>();

  join(name: string, address: GossipAddress, now: Millis): void {
    const known = this.#peers.get(name);
    if (known !== undefined) {
      known.address = address;
      this.#setState(name, known, "active", now);
      return;
    }
    // A peer that had this address before has restarted under the new name.
    for (const [other, peer] of this.#peers) {
      if (isEqual(peer.address, address)) this.#setState(other, peer, "left", now);
    }
    const networks = new Map<string, Attachment>();
    this.#peers.set(name, { address, state: "active", time: 0, goneSince: now, networks });
  }

  /** Marks a peer as failed (not responding) or as having left. */
  lose(name: string, state: "failed" | "left", now: Millis): void {
    const peer = this.#peers.get(name);
    if (peer === undefined || peer.state === "left") return;
    this.#setState(name, peer, state, now);
  }

  /** Applies a node event. Returns false if it changes nothing. */
  hearOfNode(name: string, isJoin: boolean, time: number, now: Millis): boolean {
    const peer = this.#peers.get(name);
    if (peer === undefined || peer.time >= time) return false;
    peer.time = time;
    const state = isJoin ? "active" : "left";
    // Only the membership protocol reactivates a peer. Otherwise a later failure would go undetected.
    if (peer.state === state || peer.state !== "active") return false;
    this.#setState(name, peer, state, now);
    return true;
  }

  /** Applies a network event. Returns false if it changes nothing. */
  hearOfNetwork(name: string, network: string, next: Attachment): boolean {
    const peer = this.#peers.get(name);
    const known = peer?.networks.get(network);
    if (peer === undefined || (known !== undefined && known.time >= next.time)) return false;
    if (known === undefined && (next.isLeaving || peer.networks.size >= networksMax)) return false;
    peer.networks.set(network, next);
    this.#place(name, peer, network);
    return true;
  }

  get size(): number {
    return this.#peers.size;
  }

  isIn(name: string, network: string): boolean {
    return this.#peers.get(name)?.networks.get(network)?.isLeaving === false;
  }

  isActive(name: string): boolean {
    return this.#peers.get(name)?.state === "active";
  }

  activeIn(network: string): readonly string[] {
    return [...(this.#active.get(network) ?? [])];
  }

  /** The names of peers that have failed without leaving. */
  get failed(): readonly string[] {
    return [...this.#peers].flatMap(([name, { state }]) => (state === "failed" ? [name] : []));
  }

  addressOf(name: string): GossipAddress | undefined {
    return this.#peers.get(name)?.address;
  }

  networksOf(name: string): ReadonlyMap<string, Attachment> {
    return this.#peers.get(name)?.networks ?? new Map();
  }

  get attachments(): readonly (readonly [node: string, network: string, Attachment])[] {
    return [...this.#peers].flatMap(([node, { networks }]) =>
      [...networks].map(([network, attachment]) => [node, network, attachment] as const),
    );
  }

  forget(now: Millis): void {
    const left = [...this.#peers].filter(([, { state }]) => state === "left");
    for (const [name] of left.slice(0, -leftPeersMax)) this.#peers.delete(name);
    for (const [name, peer] of this.#peers) {
      if (peer.state !== "active" && peer.goneSince + gonePeerKeptMs <= now) {
        this.#peers.delete(name);
      }
      for (const [network, attachment] of peer.networks) {
        if (isExpired(attachment, now)) peer.networks.delete(network);
      }
    }
  }

  #setState(name: string, peer: Peer, state: PeerState, now: Millis): void {
    if (peer.state === state) return;
    peer.state = state;
    peer.goneSince = now;
    const networks = [...peer.networks.keys()];
    if (state === "left") peer.networks.clear();
    for (const network of networks) this.#place(name, peer, network);
  }

  #place(name: string, { networks, state }: Peer, network: string): void {
    const isThere = state === "active" && networks.get(network)?.isLeaving === false;
    if (isThere) addTo(this.#active, network, name);
    else removeFrom(this.#active, network, name);
  }
}
