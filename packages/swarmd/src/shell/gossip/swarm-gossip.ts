// This node as a member of the gossip by which Docker's engines tell each other of overlay networks. It takes part once the
// swarm has an engine that does.
import { createHash, randomInt } from "node:crypto";
import { DecodeError } from "@swarmkit/proto";
import type { EncryptionKey, SessionMessage } from "@swarmkit/proto/types";
import { advertisedAddressOf } from "@swarmkit/spec/overlay";
import { type GossipEffect, GossipMember } from "../../core/gossip/gossip-member.ts";
import { parseHost } from "../../core/gossip/wire/host.ts";
import { isEqual } from "../../core/lib/equal.ts";
import { createPrng } from "../../core/lib/prng.ts";
import type { Millis } from "../../core/lib/time.ts";
import type { Clock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";
import { pause } from "../base/pause.ts";
import { type GossipKeys, GossipSockets, gossipPort } from "./gossip-sockets.ts";

/** What an engine of before Docker 29 understands. */
const versions = Uint8Array.of(1, 5, 2, 0, 0, 0);
const subsystem = "networking:gossip";
/** For others to hear that this member leaves. */
const farewellMs: Millis = 1000;
/** Something else may have the port for now. */
const reopenMs: Millis = 10_000;

export interface SwarmGossipOptions {
  /** Where this host listens for other nodes. */
  readonly host: string;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Whoever shares networks with the engines. */
export interface GossipListener {
  /** This node has become a member, or another one than before: nothing of what it had said is known. */
  opened(): void;
  /** It has found another one. */
  met(): void;
  /** Entries of these networks may be others. */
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
  /** Hosts with engines, as far as this node knows them otherwise. */
  #engines: readonly string[] = [];
  #nodeId = "";
  /** By which the others reach this host. */
  #address = "";
  #isWanted = false;
  #hasMet = false;
  #isOpening = false;
  #cancelTimer: () => void = () => undefined;
  #lastComplaint = "";

  constructor(options: SwarmGossipOptions) {
    this.#options = options;
  }

  /** There is one for a node. */
  listen(listener: GossipListener): void {
    this.#listener = listener;
  }

  /** What managers tell each node. */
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

  /** The swarm has engines that speak by gossip, some of them on these hosts. */
  join(hosts: readonly string[] = []): void {
    this.#isWanted = true;
    if (hosts.length > 0) this.#engines = hosts;
    this.#open();
  }

  /** Whether another member has ever been heard. */
  get hasMet(): boolean {
    return this.#hasMet;
  }

  /** Has the member do something, and does what comes of it. Undefined while this node is none. */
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

  /** Others go on to count on this member for some seconds: a swarmd that starts again is not missed. */
  close(): void {
    this.#closing.abort();
    this.#cancelTimer();
    this.#sockets?.close();
  }

  /** For good: what this node has said goes at once. */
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
    const hosts = [...this.#managers.map(toHostOf), ...this.#engines];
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
        const reason = error instanceof Error ? error.message : String(error);
        const why = "this node shares no networks with Docker's engines until it can listen there";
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

  /** Whoever has the key is an engine, but maybe one of another version: it is told once. */
  #complain(reason: string): void {
    if (reason === this.#lastComplaint) return;
    this.#lastComplaint = reason;
    const what = "a Docker engine's gossip is not understood: its containers may not be reached";
    this.#options.log.warn(what, { reason });
  }
}

/** The newest is not in use yet, and the oldest still is. */
function chooseKeys(keys: readonly EncryptionKey[]): GossipKeys | undefined {
  const own = keys
    .filter((key) => key.subsystem === subsystem)
    .sort((left, right) => Number(BigInt(left.lamportTime) - BigInt(right.lamportTime)))
    .map(({ key }) => key);
  const primary = own[Math.floor(own.length / 2)];
  return primary === undefined ? undefined : { primary, all: own };
}

/** The same after each restart: so nobody takes what this node has said for somebody else's. */
function toName(nodeId: string): string {
  return createHash("sha256").update(nodeId).digest("hex").slice(0, 12);
}

function toHostOf(address: string): string {
  return address.replace(/:\d+$/, "").replace(/^\[|\]$/g, "");
}
