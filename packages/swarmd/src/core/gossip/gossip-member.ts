// The state machine of one member of Docker's gossip protocol: it decides what to send, when and to whom, and processes
// incoming messages. The shell owns the sockets and the keys.
import type { GossipBulk } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import type { Prng } from "../lib/prng.ts";
import { earliest, type Millis } from "../lib/time.ts";
import { BroadcastQueue, copiesFor } from "./broadcast-queue.ts";
import { writeParts } from "./envelope.ts";
import { Health } from "./health.ts";
import { isGone, type Member, Members, type OwnMember } from "./members.ts";
import { NetworkDb } from "./network-db.ts";
import { Probes } from "./probes.ts";
import {
  type GossipAddress,
  type MemberMessage,
  partOverhead,
  partsMax,
  partsOverhead,
  readPacket,
  writeMessage,
  writePacket,
} from "./wire/member-messages.ts";
import {
  type MemberStates,
  readStream,
  type StreamMessage,
  writeStream,
} from "./wire/stream-messages.ts";

const gossipMs: Millis = 200;
const gossipTo = 3;
/** How long a dead member still receives gossip, so that it can refute its death. */
const deadHeardMs: Millis = 30_000;
const exchangeMs: Millis = 30_000;
/** Above this number of members, each member synchronizes its state less often. */
const exchangeMembersMax = 32;
const bulkMs: Millis = 30_000;
const reconnectMs: Millis = 1000;
const bootstrapMs: Millis = 60_000;
const forgetMs: Millis = 5000;
/** Docker's default packet size, minus the encryption overhead. */
const packetBytesMax = 1400 - 29;
/** Bytes of overhead for a compound envelope, and for each of its parts. */
const envelopeOverhead = 12;

/** An action for the shell to perform. */
export type GossipEffect =
  | { readonly type: "packet"; readonly to: GossipAddress; readonly content: Uint8Array }
  /** Sent over a new TCP connection. If `id` is set, the shell passes the response (or undefined) to `endStream`. */
  | {
      readonly type: "stream";
      readonly to: GossipAddress;
      readonly content: Uint8Array;
      readonly id: number | undefined;
    };

export interface GossipMemberOptions {
  readonly own: OwnMember;
  readonly prng: Prng;
}

export class GossipMember {
  readonly networks: NetworkDb;
  readonly members: Members;
  readonly #options: GossipMemberOptions;
  readonly #health = new Health();
  readonly #broadcasts = new BroadcastQueue();
  readonly #probes: Probes;
  readonly #effects: GossipEffect[] = [];
  readonly #changed = new Set<string>();
  /** Connections that await a response. After a join, all shared networks are synchronized. */
  readonly #streams = new Map<number, { readonly isJoin: boolean }>();
  readonly #timers: Map<string, Millis>;
  #bootstrap: readonly GossipAddress[] = [];
  #streamId = 0;

  constructor(options: GossipMemberOptions, now: Millis) {
    this.#options = options;
    const { own, prng } = options;
    this.networks = new NetworkDb({
      own: own.name,
      broadcast: (about, content) =>
        this.#broadcasts.push(about, writeMessage({ kind: "user", content })),
      changed: (network) => this.#changed.add(network),
    });
    const health = this.#health;
    this.members = new Members(
      {
        own,
        health,
        prng,
        broadcast: (about, message) =>
          this.#broadcasts.push(`member ${about}`, writeMessage(message)),
        joined: ({ address, name, changedAt }) => {
          this.networks.peers.join(name, address, changedAt);
          this.networks.noteChange(name);
        },
        left: ({ changedAt, name, state }) => {
          this.networks.noteChange(name);
          this.networks.peers.lose(name, state === "left" ? "left" : "failed", changedAt);
        },
      },
      now,
    );
    this.#probes = new Probes(
      {
        own,
        health,
        prng,
        members: this.members,
        send: (to, ...messages) => this.#send(to, messages),
        pingByStream: (to, ping) => this.#open(to, ping, { isJoin: false }),
      },
      now,
    );
    const spans = { gossip: gossipMs, exchange: exchangeMs, bulk: bulkMs, forget: forgetMs };
    const others = { reconnect: reconnectMs, bootstrap: 0 };
    // Stagger the timers so that members that started together do not all send at once.
    this.#timers = new Map(
      Object.entries({ ...spans, ...others }).map(([name, span]) => [name, now + prng() * span]),
    );
  }

  takeEffects(): readonly GossipEffect[] {
    return this.#effects.splice(0);
  }

  /** Returns the networks whose entries may have changed since the last call. */
  takeChanged(): readonly string[] {
    const changed = [...this.#changed];
    this.#changed.clear();
    return changed;
  }

  /** Sets the seed addresses. They are contacted at startup and whenever none of them is a live member. */
  setBootstrap(addresses: readonly GossipAddress[], now: Millis): void {
    if (isEqual(addresses, this.#bootstrap)) return;
    this.#bootstrap = addresses;
    this.#timers.set("bootstrap", now);
  }

  join(network: string, now: Millis): void {
    if (this.networks.isIn(network)) return;
    this.networks.join(network, now);
    // Peers accept entries only from members that they know to be in the network.
    for (const { address } of this.members.choose(gossipTo, isAlive)) this.#exchange(address, true);
    for (const name of this.networks.peers.activeIn(network)) this.#sendBulk(name, [network], now);
  }

  leave(network: string, now: Millis): void {
    this.networks.leave(network, now);
  }

  /** Leaves permanently. The leave messages need a few more gossip rounds to be sent. */
  leaveAll(now: Millis): void {
    this.networks.tellNode(false);
    this.members.leave(now);
  }

  /** Whether this member knows of any peer. */
  get hasMet(): boolean {
    return this.networks.peers.size > 0;
  }

  nextDeadline(): Millis {
    const timers = [...this.#timers].flatMap(([name, at]) =>
      name === "gossip" && !this.#hasAnyBroadcasts() ? [] : [at],
    );
    const all = [...timers, this.members.nextDeadline(), this.#probes.nextDeadline()];
    return earliest(all) ?? Infinity;
  }

  tick(now: Millis): void {
    this.members.tick(now);
    this.#probes.tick(now);
    this.#every("gossip", gossipMs, now, () => this.#gossip(now));
    this.#every("exchange", this.#exchangeSpan(), now, () => {
      const [partner] = this.members.choose(1, isAlive);
      if (partner !== undefined) this.#exchange(partner.address, false);
    });
    this.#every("bulk", bulkMs, now, () => this.#sendBulks(now));
    this.#every("reconnect", reconnectMs, now, () => this.#reconnect());
    this.#every("bootstrap", bootstrapMs, now, () => this.#findOthers());
    this.#every("forget", forgetMs, now, () => this.networks.forget(now));
  }

  /** Throws a RangeError or DecodeError on a malformed packet. Messages processed before the error still apply. */
  hearPacket(packet: Uint8Array, from: GossipAddress, now: Millis): void {
    for (const message of readPacket(packet)) this.#hear(message, from, now);
  }

  /** Handles a message received over TCP and returns the response, if one is needed. Throws like `hearPacket`. */
  hearStream(content: Uint8Array, now: Millis): Uint8Array | undefined {
    const message = readStream(content);
    switch (message.kind) {
      case "ping": {
        const { node, sequence } = message;
        const isMeant = node === "" || node === this.#options.own.name;
        return isMeant ? writeStream({ kind: "ack", sequence }) : undefined;
      }
      case "user":
        this.#answerBulks(this.networks.hear(message.content, now), now);
        return undefined;
      case "states": {
        const answer = this.#describe(message.isJoin);
        this.#merge(message, now);
        return answer;
      }
      case "ack":
        return undefined;
    }
  }

  /** Handles the response on an outgoing connection. Throws like `hearPacket`. */
  endStream(id: number, answer: Uint8Array | undefined, now: Millis): void {
    const stream = this.#streams.get(id);
    this.#streams.delete(id);
    if (stream === undefined || answer === undefined) return;
    const message = readStream(answer);
    if (message.kind === "ack") this.#probes.hearAnswer(message);
    if (message.kind !== "states") return;
    this.#merge(message, now);
    if (!stream.isJoin) return;
    this.networks.tellNode(true);
    for (const { name } of message.members) {
      const shared = this.networks.sharedWith(name);
      if (shared.length > 0 && this.networks.peers.isActive(name))
        this.#sendBulk(name, shared, now);
    }
  }

  #hear(message: MemberMessage, from: GossipAddress, now: Millis): void {
    switch (message.kind) {
      case "ping":
        this.#probes.hearPing(message, from);
        return;
      case "indirect-ping":
        this.#probes.hearIndirectPing(message, from, now);
        return;
      case "ack":
      case "nack":
        this.#probes.hearAnswer(message);
        return;
      case "user":
        this.#answerBulks(this.networks.hear(message.content, now), now);
        return;
      default:
        this.members.hear(message, now);
    }
  }

  #merge({ content, members }: MemberStates, now: Millis): void {
    this.members.merge(members, now);
    if (content.length > 0) this.networks.hear(content, now);
  }

  #describe(isJoin: boolean): Uint8Array {
    const content = this.networks.writeAttachments(isJoin);
    return writeStream({ kind: "states", isJoin, members: this.members.states, content });
  }

  #every(name: string, span: Millis, now: Millis, act: () => void): void {
    if ((this.#timers.get(name) ?? 0) > now) return;
    this.#timers.set(name, now + span);
    act();
  }

  #exchangeSpan(): Millis {
    const { size } = this.members;
    if (size <= exchangeMembersMax) return exchangeMs;
    return exchangeMs * (Math.ceil(Math.log2(size) - Math.log2(exchangeMembersMax)) + 1);
  }

  #hasAnyBroadcasts(): boolean {
    return (
      this.#broadcasts.size > 0 ||
      this.networks.networks.some((it) => this.networks.hasBroadcasts(it))
    );
  }

  #gossip(now: Millis): void {
    const isHeard = ({ changedAt, state }: Member): boolean =>
      !isGone(state) || (state === "dead" && changedAt + deadHeardMs > now);
    for (const { address } of this.members.choose(gossipTo, isHeard)) {
      const messages = this.#takeBroadcasts(packetBytesMax);
      if (messages.length > 0) this.#sendPacket(address, messages);
    }
    for (const network of this.networks.networks) this.#gossipAbout(network);
  }

  /** Sends a network's pending events to members of that network only. */
  #gossipAbout(network: string): void {
    const { peers } = this.networks;
    const members = new Set(peers.activeIn(network));
    const copies = copiesFor(members.size + 1);
    const limits = { copies, overhead: envelopeOverhead };
    const broadcasts = this.networks.takeBroadcasts(
      network,
      packetBytesMax - envelopeOverhead,
      limits,
    );
    if (broadcasts.length === 0) return;
    const content = writeMessage({ kind: "user", content: writeParts(broadcasts) });
    for (const { address } of this.members.choose(gossipTo, ({ name }) => members.has(name))) {
      this.#sendPacket(address, [content]);
    }
  }

  #sendBulks(now: Millis): void {
    const left = new Set(this.networks.networks);
    for (const network of left) {
      const members = new Set(this.networks.peers.activeIn(network));
      const [partner] = this.members.choose(1, ({ name }) => members.has(name));
      if (partner === undefined) continue;
      const shared = this.networks.sharedWith(partner.name);
      for (const other of shared) left.delete(other);
      this.#sendBulk(partner.name, shared, now);
    }
  }

  #sendBulk(name: string, networks: readonly string[], now: Millis, wantsAnswer = true): void {
    const to = this.members.get(name)?.address ?? this.networks.peers.addressOf(name);
    if (to === undefined) return;
    const content = this.networks.writeBulk(networks, wantsAnswer, now);
    const message = writeStream({ kind: "user", content });
    this.#effects.push({ type: "stream", to, content: message, id: undefined });
  }

  #answerBulks(bulks: readonly GossipBulk[], now: Millis): void {
    for (const { networks, node } of bulks) this.#sendBulk(node, networks, now, false);
  }

  /** Contacts a random failed peer, which may have recovered or be on the other side of a network partition. */
  #reconnect(): void {
    const { failed } = this.networks.peers;
    const name = failed[Math.floor(this.#options.prng() * failed.length)];
    const address = name === undefined ? undefined : this.networks.peers.addressOf(name);
    if (address !== undefined) this.#exchange(address, true);
  }

  #findOthers(): void {
    const { own } = this.#options;
    const others = this.#bootstrap.filter((address) => !isEqual(address, own.address));
    const alive = this.members.states.filter((it) => isAlive(it) && it.name !== own.name);
    const isFound = others.some((address) => alive.some((it) => isEqual(it.address, address)));
    if (!isFound) for (const address of others) this.#exchange(address, true);
  }

  #exchange(to: GossipAddress, isJoin: boolean): void {
    this.#openWith(to, this.#describe(isJoin), { isJoin });
  }

  #open(to: GossipAddress, message: StreamMessage, stream: { readonly isJoin: boolean }): void {
    this.#openWith(to, writeStream(message), stream);
  }

  #openWith(to: GossipAddress, content: Uint8Array, stream: { readonly isJoin: boolean }): void {
    this.#streamId += 1;
    this.#streams.set(this.#streamId, stream);
    this.#effects.push({ type: "stream", to, content, id: this.#streamId });
  }

  /** Piggybacks as many pending broadcasts as fit in the packet. */
  #send(to: GossipAddress, messages: readonly MemberMessage[]): void {
    const written = messages.map(writeMessage);
    const used = written.reduce((sum, { length }) => sum + length + partOverhead, 0);
    this.#sendPacket(to, [...written, ...this.#takeBroadcasts(packetBytesMax - used)]);
  }

  #takeBroadcasts(bytesMax: number): readonly Uint8Array[] {
    const limits = { copies: copiesFor(this.members.size), overhead: partOverhead };
    return this.#broadcasts.take(bytesMax - partsOverhead, limits);
  }

  #sendPacket(to: GossipAddress, messages: readonly Uint8Array[]): void {
    for (let from = 0; from < messages.length; from += partsMax) {
      const content = writePacket(messages.slice(from, from + partsMax));
      this.#effects.push({ type: "packet", to, content });
    }
  }
}

function isAlive({ state }: Pick<Member, "state">): boolean {
  return state === "alive";
}
