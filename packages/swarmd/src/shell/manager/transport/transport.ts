// Delivers Raft messages to the other managers. Messages may be lost, and Raft is notified of known losses. Callbacks
// are never invoked synchronously from a method call.
import { status } from "@grpc/grpc-js";
import { getCodec, services } from "@swarmkit/proto";
import type { Message, RaftId } from "@swarmkit/raft";
import type { Load } from "../../../core/lib/load.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { judgeSender, type SenderVerdict } from "../../../core/manager/judge-sender.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { toPlainMessage } from "../raft/message-codec.ts";
import { type CallResult, callOnce } from "./grpc-call.ts";
import { PeerLink, queuedMessagesMax, saysRemoved } from "./peer-link.ts";
import { endPeerSession, openPeerSession } from "./peer-session.ts";

/** How long messages are still sent to a removed member so that it learns of its removal, in milliseconds. */
const farewellMs: Millis = 8000;

/** Maximum number of unknown members being resolved at once. Messages to further ones are dropped. */
const lookupsMax = 16;

/** Timeout of each step in reaching an unknown member, in milliseconds. */
const lookupTimeoutMs: Millis = 2000;

/** Minimum interval between address lookups for an unreachable member, in milliseconds. */
const seekIntervalMs: Millis = 2000;

/** Another member of the group. */
export interface Member {
  readonly raftId: RaftId;
  readonly nodeId: string;
  /** Host and port. */
  readonly addr: string;
}

export interface TransportOptions {
  /** This manager's Raft ID. Nothing is sent to it. */
  readonly raftId: RaftId;
  /** Distinguishes this run of the manager from others, including one on a host with a copy of the state directory. */
  readonly processId: string;
  readonly clock: Clock;
  readonly log: Logger;
  /** Returns the multiplier for members' timeouts. Defaults to 1. */
  readonly patience?: () => number;
  /** Returns this manager's certificate and the CA to trust. Called for each connection. */
  identity(): ServerIdentity;
  /**
   * Returns `host:port` of managers that may know the members' addresses. They are queried while no member is known,
   * such as after a manager was killed before receiving its first log entries. They are also queried while there is no
   * quorum, because the log is outdated if most managers moved at once.
   */
  guides(): readonly string[];
  /** A message to this member was lost. `hasEnded` is true if nothing is listening at its address. */
  reportUnreachable(raftId: RaftId, hasEnded: boolean): void;
  /** Reports whether the last snapshot was delivered. */
  reportSnapshot(raftId: RaftId, ok: boolean): void;
  /** A peer reported that this manager has been removed. May be called more than once. */
  removed(): void;
  /** A peer reported that it follows another host with this manager's identity. May be called more than once. */
  copied(reason: string): void;
  /** A member has become reachable or unreachable; see `isActive`. */
  activityChanged(): void;
}

export class Transport {
  readonly #options: TransportOptions;
  readonly #links = new Map<RaftId, PeerLink>();
  /** Removed members, each with the timer that ends its grace period. */
  readonly #leaving = new Map<RaftId, CancelTimer>();
  readonly #unknownMembers = new Set<RaftId>();
  /** The members' addresses according to the log. A link may use a different address at which the member was found. */
  readonly #loggedAddresses = new Map<RaftId, string>();
  /** The time of each member's last address lookup. */
  readonly #soughtAtMs = new Map<RaftId, Millis>();
  /** Unreachable members that have sent a message since their last address lookup. */
  readonly #heardOnly = new Set<RaftId>();
  /** Members about to be reported as unreachable, and whether their process has exited. */
  readonly #unreachable = new Map<RaftId, boolean>();
  readonly #abort = new AbortController();

  constructor(options: TransportOptions) {
    this.#options = options;
  }

  /** Sets the current members, and connects to new ones immediately. */
  setMembers(members: readonly Member[]): void {
    if (this.#abort.signal.aborted) return;
    const current = new Set(members.map(({ raftId }) => raftId));
    for (const member of members) {
      const { raftId, addr } = member;
      if (raftId === this.#options.raftId) continue;
      this.#leaving.get(raftId)?.();
      this.#leaving.delete(raftId);
      const link = this.#links.get(raftId);
      if (link === undefined) this.#links.set(raftId, this.#createLink(member));
      else if (this.#loggedAddresses.get(raftId) !== addr) link.moveTo(addr);
      this.#loggedAddresses.set(raftId, addr);
    }
    for (const raftId of this.#links.keys()) if (!current.has(raftId)) this.#startFarewell(raftId);
  }

  /** Sends messages. Those that reach a member arrive in order. */
  send(messages: readonly Message[]): void {
    if (this.#abort.signal.aborted) return;
    const touched = new Set<PeerLink>();
    for (const message of messages) {
      const link = this.#links.get(message.to);
      if (link === undefined) {
        this.#sendToUnknownMember(message);
      } else {
        link.add(message);
        touched.add(link);
      }
    }
    for (const link of touched) link.flush();
  }

  /** Whether the last message to this member was delivered. */
  isActive(raftId: RaftId): boolean {
    return this.#links.get(raftId)?.activeSinceMs !== undefined;
  }

  /**
   * Returns the address of the member named in the sender's certificate if a different host is running there; see
   * core/manager/judge-sender.ts. Returns undefined if the sender appears to be that member.
   */
  async findOriginal(nodeId: string, senderId: string): Promise<string | undefined> {
    const link = [...this.#links.values()].find((one) => one.nodeId === nodeId);
    const judge = (isAnswering: boolean): SenderVerdict => {
      const processId = link?.processId;
      return judgeSender(
        senderId,
        processId === undefined ? undefined : { processId, isAnswering },
      );
    };
    if (link === undefined || judge(false) === "member") return undefined;
    return judge(await link.isAnswering()) === "copy" ? link.address : undefined;
  }

  /** Addresses of the members that cannot be reached. */
  get unreachedAddresses(): readonly string[] {
    const links = [...this.#links].filter(([raftId]) => !this.#leaving.has(raftId));
    return links.flatMap(([, { activeSinceMs, address }]) =>
      activeSinceMs === undefined ? [address] : [],
    );
  }

  /** Returns the member that has been reachable for the longest time. */
  longestActive(): RaftId | undefined {
    let best: { readonly raftId: RaftId; readonly sinceMs: Millis } | undefined;
    for (const [raftId, { activeSinceMs: sinceMs }] of this.#links) {
      if (sinceMs === undefined || this.#leaving.has(raftId)) continue;
      if (best === undefined || sinceMs < best.sinceMs) best = { raftId, sinceMs };
    }
    return best?.raftId;
  }

  /** Records that a member is alive, so that a lost connection to it is reopened immediately. */
  heardFrom(raftId: RaftId): void {
    const link = this.#links.get(raftId);
    if (link === undefined) return;
    if (link.activeSinceMs === undefined) this.#heardOnly.add(raftId);
    link.nudge();
  }

  /** The length of the longest message queue. */
  get load(): Load {
    const used = Math.max(0, ...[...this.#links.values()].map(({ queuedCount }) => queuedCount));
    return { name: "raft-messages", used, max: queuedMessagesMax };
  }

  /** Reopens all connections with the current identity. */
  reconnect(): void {
    for (const link of this.#links.values()) link.reconnect();
  }

  /** Flushes pending messages for up to half a second, and closes all connections. */
  async stop(): Promise<void> {
    this.#abort.abort();
    for (const cancel of this.#leaving.values()) cancel();
    this.#leaving.clear();
    const links = [...this.#links.values()];
    this.#links.clear();
    await Promise.all(links.map((link) => link.stop()));
  }

  #createLink({ raftId, nodeId, addr: address }: Member): PeerLink {
    const { clock, log, identity, processId, patience = () => 1 } = this.#options;
    return new PeerLink({
      patience,
      raftId,
      nodeId,
      ownProcessId: processId,
      address,
      clock,
      log,
      identity,
      unreachable: (hasEnded) => this.#noteUnreachable(raftId, hasEnded),
      lost: () => this.#seek(raftId),
      snapshotDone: (ok) => this.#later(() => this.#options.reportSnapshot(raftId, ok)),
      removed: () => this.#later(() => this.#options.removed()),
      copied: (reason) => this.#later(() => this.#options.copied(reason)),
      activityChanged: () => this.#later(() => this.#options.activityChanged()),
    });
  }

  #startFarewell(raftId: RaftId): void {
    if (this.#leaving.has(raftId)) return;
    const { clock, log } = this.#options;
    const cancel = clock.setTimer(clock.now() + farewellMs, () => {
      this.#leaving.delete(raftId);
      const link = this.#links.get(raftId);
      this.#links.delete(raftId);
      this.#loggedAddresses.delete(raftId);
      this.#soughtAtMs.delete(raftId);
      this.#heardOnly.delete(raftId);
      link
        ?.stop()
        .catch((error: Error) => log.error("failed to close a link to a manager", { error }));
    });
    this.#leaving.set(raftId, cancel);
  }

  /**
   * Asks other managers for the new address of an unreachable member, unless there is a quorum without it. A member
   * that is sending messages is always looked up: it may be the leader, and without responses it sends no entries,
   * including the one with its new address.
   */
  #seek(raftId: RaftId): void {
    const { clock, log } = this.#options;
    const sinceMs = clock.now() - (this.#soughtAtMs.get(raftId) ?? -Infinity);
    const missingCount = this.unreachedAddresses.length;
    const isQuorumReached = missingCount * 2 < this.#links.size - this.#leaving.size + 1;
    const isSought = !isQuorumReached || this.#heardOnly.has(raftId);
    if (this.#abort.signal.aborted || !isSought || sinceMs < seekIntervalMs) return;
    this.#soughtAtMs.set(raftId, clock.now());
    this.#heardOnly.delete(raftId);
    this.#find(raftId).catch((error: Error) => {
      log.debug("failed to look up the address of an unreachable member", {
        raftId,
        reason: error.message,
      });
    });
  }

  /**
   * A member that has moved knows its new address, while others may return an outdated one from their log. If the new
   * address fails too, the address in the local log is used again.
   */
  async #find(raftId: RaftId): Promise<void> {
    const { path } = services.Raft.ResolveAddress;
    const request = getCodec("ResolveAddressRequest").encode({ raftId });
    const known = this.#loggedAddresses.get(raftId);
    const guides = this.#options.guides().slice(0, lookupsMax);
    const answers = guides.map(async (guide) =>
      readAddress(await this.#callAt(guide, path, request)),
    );
    const found = (await Promise.allSettled(answers)).flatMap((answer) =>
      answer.status === "fulfilled" ? [answer.value] : [],
    );
    const link = this.#links.get(raftId);
    if (link === undefined || link.activeSinceMs !== undefined || this.#abort.signal.aborted)
      return;
    const address = found.find((one) => one !== known && one !== link.address) ?? known;
    if (address === undefined || address === link.address) return;
    this.#options.log.info("a manager's address has changed", { raftId, address });
    link.moveTo(address);
  }

  /** Coalesces the losses in one event loop iteration into one report. */
  #noteUnreachable(raftId: RaftId, hasEnded = false): void {
    const known = this.#unreachable.get(raftId);
    this.#unreachable.set(raftId, hasEnded || known === true);
    if (known !== undefined) return;
    this.#later(() => {
      const isOver = this.#unreachable.get(raftId) ?? false;
      this.#unreachable.delete(raftId);
      this.#options.reportUnreachable(raftId, isOver);
    });
  }

  /** Defers a report, because the caller may be in the middle of a Raft operation. */
  #later(report: () => void): void {
    queueMicrotask(() => {
      if (!this.#abort.signal.aborted) report();
    });
  }

  /** Sends a message to a member that is not yet in the local log. Another member may know its address. */
  #sendToUnknownMember(message: Message): void {
    const { to, type } = message;
    // Raft sends nothing more to that member until the snapshot's result is reported, and then retries.
    if (type === "snapshot") this.#later(() => this.#options.reportSnapshot(to, false));
    if (type === "snapshot" || to === this.#options.raftId || this.#unknownMembers.has(to)) return;
    if (this.#unknownMembers.size >= lookupsMax) return;
    this.#unknownMembers.add(to);
    this.#resolveAndSend(message)
      .catch((error: Error) => {
        this.#options.log.debug("dropped a message for an unknown member", {
          raftId: to,
          reason: error.message,
        });
        this.#noteUnreachable(to);
      })
      .finally(() => this.#unknownMembers.delete(to));
  }

  async #resolveAndSend(message: Message): Promise<void> {
    const address = await this.#resolve(message.to);
    const { path } = services.Raft.StreamRaftMessage;
    const request = { message: toPlainMessage(message) };
    const bytes = getCodec("StreamRaftMessageRequest").encode(request);
    const { status: result } = await this.#callAt(address, path, bytes);
    if (saysRemoved(result)) this.#later(() => this.#options.removed());
    if (result.code !== status.OK) throw new Error(result.details);
  }

  /** Asks a known member for the address, or any known manager if there are no members. */
  async #resolve(raftId: RaftId): Promise<string> {
    const { path } = services.Raft.ResolveAddress;
    const request = getCodec("ResolveAddressRequest").encode({ raftId });
    const guide = this.#links.get(this.longestActive() ?? "");
    if (guide !== undefined) return readAddress(await guide.call(path, request, lookupTimeoutMs));
    let failure = new Error("no member is available to resolve the address");
    if (this.#links.size > 0) throw failure;
    for (const address of this.#options.guides().slice(0, lookupsMax)) {
      try {
        return readAddress(await this.#callAt(address, path, request));
      } catch (error) {
        failure = error instanceof Error ? error : new Error(String(error));
      }
    }
    throw failure;
  }

  /** Makes a call on a temporary connection. */
  async #callAt(address: string, path: string, request: Uint8Array): Promise<CallResult> {
    const { clock, identity } = this.#options;
    const { signal } = this.#abort;
    const timeoutMs = lookupTimeoutMs;
    const options = { address, identity: identity(), clock, timeoutMs, signal };
    const session = await openPeerSession(options);
    try {
      return await callOnce(session, { path, requests: [request], clock, timeoutMs });
    } finally {
      endPeerSession(session);
    }
  }
}

function readAddress({ status: result, reply }: CallResult): string {
  if (result.code !== status.OK) throw new Error(result.details);
  return getCodec("ResolveAddressResponse").decode(reply).addr;
}
