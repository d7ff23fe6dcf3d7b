// The overlay network state that Docker Engine nodes share (libnetwork's NetworkDB): network membership and table
// entries. New events are relayed to other members, and outdated events are ignored.
import type { GossipBulk, GossipNetworkEvent, GossipTableEvent } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import type { Millis } from "../lib/time.ts";
import { BroadcastQueue } from "./broadcast-queue.ts";
import {
  eventKinds,
  type NetworkMessage,
  readNetworkMessages,
  writeNetworkMessage,
  writeParts,
} from "./envelope.ts";
import { LamportClock } from "./lamport-clock.ts";
import { type Attachment, isExpired, Peers } from "./peers.ts";
import { deletedKeptMs, type EntryKey, TableEntries, type TableEntry } from "./table-entries.ts";

/** Limit on the relay queue for events from a bulk sync. Peers get the rest with the next bulk sync. */
const relayedMax = 500;

/** A network that this member has joined or recently left. */
interface OwnNetwork {
  attachment: Attachment;
  /** True once a bulk sync for the network has been received since joining. */
  hasHeard: boolean;
  /** This member's own events, which are sent before relayed ones. */
  readonly broadcasts: BroadcastQueue;
  readonly relayed: BroadcastQueue;
}

export interface NetworkDbOptions {
  /** This member's name. */
  readonly own: string;
  /** Broadcasts to all members, regardless of their networks. */
  readonly broadcast: (about: string, envelope: Uint8Array) => void;
  /** Called when the visible entries of a network may have changed. */
  readonly changed: (network: string) => void;
}

export class NetworkDb {
  readonly peers: Peers = new Peers();
  readonly #options: NetworkDbOptions;
  readonly #own = new Map<string, OwnNetwork>();
  readonly #entries = new TableEntries();
  readonly #memberClock = new LamportClock();
  readonly #tableClock = new LamportClock();
  #nodeEvents = 0;

  constructor(options: NetworkDbOptions) {
    this.#options = options;
  }

  /** This member's name. */
  get own(): string {
    return this.#options.own;
  }

  get networks(): readonly string[] {
    return [...this.#own.keys()].filter((network) => this.isIn(network));
  }

  isIn(network: string): boolean {
    return this.#own.get(network)?.attachment.isLeaving === false;
  }

  /**
   * Whether a bulk sync for the network has arrived. It includes the entries that this member wrote before a restart.
   */
  hasHeard(network: string): boolean {
    return this.#own.get(network)?.hasHeard === true;
  }

  /** Returns the entries owned by reachable members, including this one. */
  entriesOf(network: string): readonly TableEntry[] {
    if (!this.isIn(network)) return [];
    return this.#entries
      .of(network)
      .filter(({ forgetAt, owner }) => forgetAt === undefined && this.#isVisible(owner));
  }

  /** Returns this member's entries, including those written before a restart. */
  ownEntriesOf(network: string): readonly TableEntry[] {
    return this.entriesOf(network).filter(({ owner }) => owner === this.#options.own);
  }

  join(network: string, now: Millis): void {
    if (this.isIn(network)) return;
    const known = this.#own.get(network);
    const attachment = { time: this.#memberClock.next(), isLeaving: false, since: now };
    if (known === undefined) {
      const queues = { broadcasts: new BroadcastQueue(), relayed: new BroadcastQueue() };
      this.#own.set(network, { attachment, hasHeard: false, ...queues });
    } else {
      known.attachment = attachment;
      known.hasHeard = false;
    }
    this.#tellNetwork(network, attachment);
  }

  /** Leaves a network. Peers then drop this member's entries in it. */
  leave(network: string, now: Millis): void {
    const known = this.#own.get(network);
    if (known === undefined || known.attachment.isLeaving) return;
    known.attachment = { time: this.#memberClock.next(), isLeaving: true, since: now };
    this.#tellNetwork(network, known.attachment);
    this.#entries.keep((_, other) => other !== network);
    this.#options.changed(network);
  }

  /** Writes an entry. An identical entry, even one from before a restart, is not broadcast again. */
  write(network: string, { key, table }: EntryKey, value: Uint8Array): void {
    const known = this.#entries.get(network, { key, table });
    const isMine = known?.owner === this.#options.own && known.forgetAt === undefined;
    if (isMine && isEqual(known.value, value)) {
      if (known.isInherited) this.#entries.set(network, { ...known, isInherited: false });
      return;
    }
    this.#writeEntry(network, { table, key, value, forgetAt: undefined }, eventKinds.create);
  }

  /**
   * Older engines read an update as "disabled" in the endpoint table but as "deleted" in the peer table, so only the
   * former is updated.
   */
  disable(network: string, key: string, value: Uint8Array): void {
    const entry = { table: "endpoint_table", key, value, forgetAt: undefined };
    this.#writeEntry(network, entry, eventKinds.update);
  }

  delete(network: string, { key, table }: EntryKey, now: Millis): void {
    const known = this.#entries.get(network, { key, table });
    if (known === undefined || known.forgetAt !== undefined || known.owner !== this.#options.own) {
      return;
    }
    const forgetAt = now + deletedKeptMs;
    this.#writeEntry(network, { table, key, value: known.value, forgetAt }, eventKinds.delete, now);
  }

  /** Returns the pending events for a network's next packet. */
  takeBroadcasts(
    network: string,
    bytesMax: number,
    limits: { readonly copies: number; readonly overhead: number },
  ): readonly Uint8Array[] {
    const own = this.#own.get(network);
    if (own === undefined) return [];
    const broadcasts = own.broadcasts.take(bytesMax, limits);
    const used = broadcasts.reduce((sum, { length }) => sum + length + limits.overhead, 0);
    return [...broadcasts, ...own.relayed.take(bytesMax - used, limits)];
  }

  hasBroadcasts(network: string): boolean {
    const own = this.#own.get(network);
    return own !== undefined && own.broadcasts.size + own.relayed.size > 0;
  }

  /** Broadcasts that this member is joining or leaving. */
  tellNode(isJoin: boolean): void {
    const { broadcast, own: node } = this.#options;
    const kind = isJoin ? eventKinds.join : eventKinds.leave;
    const event = { kind, time: this.#memberClock.next(), node };
    this.#nodeEvents += 1;
    broadcast(`node ${this.#nodeEvents}`, writeNetworkMessage({ kind: "node", event }));
  }

  /** Processes an envelope and returns the bulk syncs that request a response. Throws on malformed input. */
  hear(envelope: Uint8Array, now: Millis, isBulk = false): readonly GossipBulk[] {
    return readNetworkMessages(envelope).flatMap((message) => this.#hearOne(message, now, isBulk));
  }

  /** With `isJoin`, the timestamps advance so that they supersede state from before a restart. */
  writeAttachments(isJoin: boolean): Uint8Array {
    const { own: node } = this.#options;
    if (isJoin) {
      for (const own of this.#own.values()) {
        own.attachment = { ...own.attachment, time: this.#memberClock.next() };
      }
    }
    const own = [...this.#own].map(
      ([network, { attachment }]) => [node, network, attachment] as const,
    );
    const attachments = [...own, ...this.peers.attachments].map(
      ([name, network, { isLeaving, time }]) => ({ network, time, node: name, isLeaving }),
    );
    const all = { time: this.#memberClock.time, attachments, node };
    return writeNetworkMessage({ kind: "attachments", all });
  }

  /** Encodes all entries of these networks as a bulk sync. */
  writeBulk(networks: readonly string[], wantsAnswer: boolean, now: Millis): Uint8Array {
    const events = networks.flatMap((network) =>
      this.#entries.of(network).map((entry) => toEvent(network, entry, now)),
    );
    const content = writeParts(
      events.map((event) => writeNetworkMessage({ kind: "table", event })),
    );
    // Since Docker 29.6, an engine accepts a response only if its timestamp is later than the request's.
    const time = this.#tableClock.next();
    const bulk = { time, wantsAnswer, node: this.#options.own, networks: [...networks], content };
    return writeNetworkMessage({ kind: "bulk", bulk });
  }

  /** Returns the networks that this member shares with a peer. */
  sharedWith(node: string): readonly string[] {
    return this.networks.filter((network) => this.peers.isIn(node, network));
  }

  /** Called when a member's entries have become visible or invisible. */
  noteChange(node: string): void {
    for (const network of this.peers.networksOf(node).keys()) {
      if (this.isIn(network)) this.#options.changed(network);
    }
  }

  forget(now: Millis): void {
    this.peers.forget(now);
    for (const [network, { attachment }] of this.#own) {
      if (isExpired(attachment, now)) this.#own.delete(network);
    }
    this.#entries.keep(({ forgetAt = Infinity, owner }, network) => {
      const isThere = owner === this.#options.own || this.peers.isIn(owner, network);
      return forgetAt > now && isThere;
    });
  }

  #isVisible(owner: string): boolean {
    return owner === this.#options.own || this.peers.isActive(owner);
  }

  #hearOne(message: NetworkMessage, now: Millis, isBulk: boolean): readonly GossipBulk[] {
    switch (message.kind) {
      case "node": {
        const { kind, node, time } = message.event;
        this.#memberClock.hear(time);
        const isNew = this.peers.hearOfNode(node, kind === eventKinds.join, time, now);
        if (isNew) this.#relayNode(message, node);
        return [];
      }
      case "network":
        this.#hearNetwork(message.event, now);
        return [];
      case "table":
        this.#hearTable(message.event, now, isBulk);
        return [];
      case "attachments":
        for (const { isLeaving, ...attachment } of message.all.attachments) {
          const kind = isLeaving ? eventKinds.leave : eventKinds.join;
          this.#hearNetwork({ ...attachment, kind }, now);
        }
        this.#memberClock.hear(message.all.time);
        return [];
      case "bulk": {
        if (isBulk) throw new RangeError("a bulk sync contains another one");
        const { bulk } = message;
        this.#tableClock.hear(bulk.time);
        this.hear(bulk.content, now, true);
        for (const network of bulk.networks) {
          const own = this.#own.get(network);
          if (own !== undefined) own.hasHeard = true;
        }
        return bulk.wantsAnswer ? [bulk] : [];
      }
    }
  }

  #relayNode(message: NetworkMessage, node: string): void {
    this.#nodeEvents += 1;
    this.#options.broadcast(`node ${this.#nodeEvents}`, writeNetworkMessage(message));
    this.#dropEntriesOf(node);
  }

  #hearNetwork(event: GossipNetworkEvent, now: Millis): void {
    const { kind, network, node, time } = event;
    const { broadcast, own } = this.#options;
    this.#memberClock.hear(time);
    const isLeaving = kind === eventKinds.leave;
    if (node === own) {
      this.#correctNetwork(network, { time, isLeaving, since: now });
      return;
    }
    if (!this.peers.hearOfNetwork(node, network, { time, isLeaving, since: now })) return;
    broadcast(`${node} in ${network}`, writeNetworkMessage({ kind: "network", event }));
    if (isLeaving) this.#dropEntriesOf(node);
  }

  /** Corrects the peers' view of this member's network membership if it dates from before a restart. */
  #correctNetwork(network: string, heard: Attachment): void {
    const own = this.#own.get(network);
    const known = own?.attachment ?? { ...heard, isLeaving: true, time: heard.time - 1 };
    if (heard.time < known.time || heard.isLeaving === known.isLeaving) return;
    const attachment = { ...known, time: this.#memberClock.next() };
    if (own !== undefined) own.attachment = attachment;
    this.#tellNetwork(network, attachment);
  }

  #hearTable(event: GossipTableEvent, now: Millis, isBulk: boolean): void {
    const { key, kind, network, node: owner, table, time, value } = event;
    this.#tableClock.hear(time);
    if (!this.isIn(network)) return;
    const isDeleted = kind === eventKinds.delete;
    const forgetAt = isDeleted ? now + secondsLeftOf(event) * 1000 : undefined;
    const known = this.#entries.get(network, { table, key });
    const entry = { table, key, owner, time, value, forgetAt, isInherited: false };
    if (owner === this.#options.own) {
      this.#hearOfFormerLife(network, entry, { known, now });
      return;
    }
    if (!this.peers.isIn(owner, network) || (known !== undefined && known.time >= time)) return;
    if (!this.#entries.set(network, entry)) return;
    this.#options.changed(network);
    const own = this.#own.get(network);
    if (own === undefined || !isWorthRelaying(event, known, isBulk)) return;
    if (isBulk && own.relayed.size > relayedMax) return;
    own.relayed.push(`${table}/${key}`, writeNetworkMessage({ kind: "table", event }));
  }

  /**
   * Handles an own entry from before a restart. An entry written since then wins and is rebroadcast with a later
   * timestamp. Any other is kept, as it may still be valid.
   */
  #hearOfFormerLife(
    network: string,
    heard: TableEntry,
    { known, now }: { readonly known: TableEntry | undefined; readonly now: Millis },
  ): void {
    if (known !== undefined && known.time >= heard.time) return;
    const isMine = known?.owner === this.#options.own && !known.isInherited;
    if (isMine) {
      const kind = known.forgetAt === undefined ? eventKinds.create : eventKinds.delete;
      this.#writeEntry(network, known, kind, now);
    } else if (heard.forgetAt === undefined) {
      this.#entries.set(network, { ...heard, isInherited: true });
      this.#options.changed(network);
    }
  }

  #writeEntry(
    network: string,
    entry: EntryKey & Pick<TableEntry, "forgetAt" | "value">,
    kind: number,
    now: Millis = 0,
  ): void {
    const { changed, own: owner } = this.#options;
    const { forgetAt, key, table, value } = entry;
    const time = this.#tableClock.next();
    const written = { table, key, value, forgetAt, owner, time, isInherited: false };
    if (!this.#entries.set(network, written)) return;
    const event = { ...toEvent(network, written, now), kind };
    const broadcasts = writeNetworkMessage({ kind: "table", event });
    this.#own.get(network)?.broadcasts.push(`${table}/${key}`, broadcasts);
    changed(network);
  }

  #dropEntriesOf(node: string): void {
    const changed = this.#entries.keep(
      ({ owner }, network) => owner !== node || this.peers.isIn(node, network),
    );
    for (const network of changed) this.#options.changed(network);
  }

  #tellNetwork(network: string, { isLeaving, time }: Attachment): void {
    const { broadcast, own: node } = this.#options;
    const kind = isLeaving ? eventKinds.leave : eventKinds.join;
    const event = { kind, time, node, network };
    broadcast(`${node} in ${network}`, writeNetworkMessage({ kind: "network", event }));
  }
}

function toEvent(network: string, entry: TableEntry, now: Millis): GossipTableEvent {
  const { forgetAt, key, owner: node, table, time, value } = entry;
  const kind = forgetAt === undefined ? eventKinds.create : eventKinds.delete;
  // Older engines treat 0 as "forever".
  const secondsLeft = forgetAt === undefined ? 0 : Math.max(1, Math.floor((forgetAt - now) / 1000));
  return { kind, time, node, network, table, key, value, secondsLeft };
}

function secondsLeftOf({ secondsLeft }: GossipTableEvent): number {
  return secondsLeft > 0 ? secondsLeft : deletedKeptMs / 1000;
}

/** The deletion of an unknown entry is relayed only while peers may still receive its creation. */
function isWorthRelaying(
  event: GossipTableEvent,
  known: TableEntry | undefined,
  isBulk: boolean,
): boolean {
  if (event.kind !== eventKinds.delete || known !== undefined) return true;
  return isBulk && secondsLeftOf(event) * 1000 > deletedKeptMs / 6;
}
