// This node's membership in the gossip protocol through which Docker Engine nodes share overlay network state. The node
// joins only when the swarm contains such a node.
import { createHash, randomInt } from "node:crypto";
import { DecodeError } from "@swarmkit/proto";
import type { EncryptionKey, SessionMessage } from "@swarmkit/proto/types";
import { advertisedAddressOf } from "@swarmkit/spec/overlay";
import { type GossipEffect, GossipMember } from "../../core/gossip/gossip-member.ts";
import { parseHost } from "../../core/gossip/wire/host.ts";
import { isEqual } from "../../core/lib/equal.ts";
import { createPrng } from "../../core/lib/prng.ts";
import type { Millis } from "../../core/lib/time.ts";
import { keyRingOf } from "../../core/model/networks/network-keys.ts";
import type { Clock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";
import { messageOf } from "../base/message-of.ts";
import { hostOfPeer } from "../base/net/address.ts";
import { pause } from "../base/pause.ts";
import { type GossipKeys, GossipSockets, gossipPort } from "./gossip-sockets.ts";

/** Protocol versions that engines older than Docker 29 also accept. */
const versions = Uint8Array.of(1, 5, 2, 0, 0, 0);
/** How long to keep gossiping after announcing a leave. */
const farewellMs: Millis = 1000;
/** Delay before binding again when the port is in use. */
const reopenMs: Millis = 10_000;

export interface SwarmGossipOptions {
  /** The address on which this host listens for other nodes. */
  readonly host: string;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Receives gossip events. */
export interface GossipListener {
  /** A new member was created for this node. It has none of the earlier announcements. */
  opened(): void;
  /** The first peer was found. */
  met(): void;
  /** The entries of these networks may have changed. */
  changed(networks: readonly string[]): void;
}

export class SwarmGossip {
  readonly #options: SwarmGossipOptions;
  readonly #closing = new AbortController();
  #listener: GossipListener | undefined;
  #sockets: GossipSockets | undefined;
  #member: GossipMember | undefined;
  #keys: GossipKeys | undefined;
  #managers: readonly string[] = [];
  /** Hosts that are known from other sources to be Docker Engine nodes. */
  #engines: readonly string[] = [];
  #nodeId = "";
  /** The address that this node advertises. */
  #address = "";
  #isWanted = false;
  #hasMet = false;
  #isOpening = false;
  #cancelTimer: () => void = () => undefined;
  #lastComplaint = "";

  constructor(options: SwarmGossipOptions) {
    this.#options = options;
  }

  /** Sets the listener. A node has only one. */
  listen(listener: GossipListener): void {
    this.#listener = listener;
  }

  /** Applies the keys, managers and node object from a session message. */
  hear({ managers, networkBootstrapKeys, node }: SessionMessage): void {
    if (networkBootstrapKeys.length > 0) this.#keys = chooseKeys(networkBootstrapKeys);
    if (managers.length > 0) {
      this.#managers = managers.flatMap(({ peer }) => (peer === undefined ? [] : [peer.addr]));
    }
    if (node !== undefined) {
      this.#nodeId = node.id;
      this.#address = advertisedAddressOf(node);
    }
    this.#open();
  }

  /** Joins the gossip because the swarm has Docker Engine nodes. `hosts` are the addresses of some of them. */
  join(hosts: readonly string[] = []): void {
    this.#isWanted = true;
    if (hosts.length > 0) this.#engines = hosts;
    this.#open();
  }

  /** Whether any peer has been seen. */
  get hasMet(): boolean {
    return this.#hasMet;
  }

  /** Runs `work` on the member and performs the resulting effects. Returns undefined if this node has not joined. */
  act<Result>(work: (member: GossipMember, now: Millis) => Result): Result | undefined {
    const member = this.#member;
    if (member === undefined || this.#closing.signal.aborted) return undefined;
    const { clock } = this.#options;
    let result: Result | undefined;
    try {
      result = work(member, clock.now());
    } catch (error) {
      if (!(error instanceof RangeError || error instanceof DecodeError)) throw error;
      this.#complain(error.message);
    }
    for (const effect of member.takeEffects()) void this.#carryOut(member, effect);
    if (member.hasMet && !this.#hasMet) {
      this.#hasMet = true;
      this.#listener?.met();
    }
    const networks = member.takeChanged();
    if (networks.length > 0) this.#listener?.changed(networks);
    this.#cancelTimer();
    this.#cancelTimer = clock.setTimer(member.nextDeadline(), () =>
      this.act((_, now) => member.tick(now)),
    );
    return result;
  }

  /** Stops without announcing a leave. Peers keep this member for a few seconds, so a swarmd restart goes unnoticed. */
  close(): void {
    this.#closing.abort();
    this.#cancelTimer();
    this.#sockets?.close();
  }

  /** Leaves permanently. Peers drop this node's entries immediately. */
  async leave(): Promise<void> {
    if (this.#member !== undefined) {
      this.act((member, now) => member.leaveAll(now));
      await pause(this.#options.clock, farewellMs, this.#closing.signal);
    }
    this.close();
  }

  #open(): void {
    const host = parseHost(this.#address);
    if (!this.#isWanted || this.#keys === undefined || host === undefined) return;
    if (this.#sockets === undefined) {
      void this.#openSockets();
      return;
    }
    const { clock } = this.#options;
    const address = { host, port: gossipPort };
    const own = { name: toName(this.#nodeId), address, versions };
    const known = this.#member?.members.get(own.name);
    if (known === undefined || !isEqual(known.address, address)) {
      this.#member = new GossipMember({ own, prng: createPrng(randomInt(2 ** 32)) }, clock.now());
      this.#listener?.opened();
    }
    const hosts = [...this.#managers.map(hostOfPeer), ...this.#engines];
    const others = hosts.flatMap((text) => {
      const other = parseHost(text);
      return other === undefined ? [] : [{ host: other, port: gossipPort }];
    });
    this.act((member, now) => member.setBootstrap(others, now));
  }

  async #openSockets(): Promise<void> {
    if (this.#isOpening) return;
    this.#isOpening = true;
    const { clock, host, log } = this.#options;
    const { signal } = this.#closing;
    while (this.#sockets === undefined && !signal.aborted) {
      try {
        this.#sockets = await GossipSockets.open({
          host,
          keys: () => this.#keys,
          packet: (content, from) => {
            this.act((member, now) => member.hearPacket(content, from, now));
          },
          stream: (content) => this.act((member, now) => member.hearStream(content, now)),
        });
      } catch (error) {
        const reason = messageOf(error);
        const why =
          "cannot listen on the gossip port; overlay networks cannot reach Docker Engine nodes until the port is available";
        log.warn(why, { port: gossipPort, reason });
        await pause(clock, reopenMs, signal);
      }
    }
    if (signal.aborted) this.#sockets?.close();
    else this.#open();
  }

  async #carryOut(member: GossipMember, { content, to, ...effect }: GossipEffect): Promise<void> {
    if (effect.type === "packet") {
      this.#sockets?.send(content, to);
      return;
    }
    const { id } = effect;
    const answer = await this.#sockets?.exchange(content, to, { hasAnswer: id !== undefined });
    if (id === undefined || member !== this.#member) return;
    this.act((_, now) => member.endStream(id, answer, now));
  }

  /**
   * Logs a repeated decoding error once. The sender holds a valid key, so it is probably an engine of another version.
   */
  #complain(reason: string): void {
    if (reason === this.#lastComplaint) return;
    this.#lastComplaint = reason;
    const what =
      "cannot decode gossip from a Docker Engine node; its containers may be unreachable";
    this.#options.log.warn(what, { reason });
  }
}

function chooseKeys(keys: readonly EncryptionKey[]): GossipKeys | undefined {
  const { all, primary } = keyRingOf(keys, "networking:gossip");
  return primary && { primary: primary.key, all: all.map(({ key }) => key) };
}

/** The name is stable across restarts, so that peers attribute this node's earlier entries to it. */
function toName(nodeId: string): string {
  return createHash("sha256").update(nodeId).digest("hex").slice(0, 12);
}
