// The link to one other manager: a persistent connection and a queue of outgoing messages.
//
// Messages are not queued for long, because Raft resends what it still needs once it learns of a loss. They are queued
// while connecting and dropped while disconnected, and Raft is notified of any loss.

import type { ClientHttp2Session } from "node:http2";
import { status } from "@grpc/grpc-js";
import { services } from "@swarmkit/proto";
import type { Message, RaftId, SnapshotMessage } from "@swarmkit/raft";
import { backOffDelayMs } from "@swarmkit/spec";
import type { Millis } from "../../../core/lib/time.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { CallSender } from "./call-sender.ts";
import { type CallResult, type CallStatus, callOnce, noConnection } from "./grpc-call.ts";
import { LinkSender } from "./link-sender.ts";
import { endPeerSession, openPeerSession } from "./peer-session.ts";
import { PingWatch } from "./ping-watch.ts";
import type { Sender } from "./sender.ts";
import { encodeSnapshotChunks } from "./snapshot-chunks.ts";

/** Maximum number of queued messages per member. The same as in SwarmKit. */
export const queuedMessagesMax = 4096;

/** Timeout of a connection attempt, in milliseconds. */
const connectTimeoutMs: Millis = 3000;

/** Reconnection backoff. It starts short, because a restarting manager is back within a second. */
const reconnectDelays = { firstMs: 50, maxMs: 1000 };

/** Timeout for each snapshot chunk and for the final response, in milliseconds. */
const snapshotTimeoutMs: Millis = 10_000;

/** Time allowed for flushing when a connection is closed deliberately, in milliseconds. */
const drainMs: Millis = 500;

/** The message, with NOT_FOUND, that tells a former member that it has been removed. */
export const removedText = "raft: member was removed from the cluster";

/** Whether the peer reported that this manager has been removed. */
export function saysRemoved({ code, details }: CallStatus): boolean {
  return code === status.NOT_FOUND && details === removedText;
}

/** Whether the peer reported that another host has this manager's identity. */
function saysCopied({ code }: CallStatus): boolean {
  return code === status.ALREADY_EXISTS;
}

/** The events that a link reports to its owner. */
export interface PeerLinkEvents {
  /** A message to this member was lost. `hasEnded` is true if nothing is listening at its address. */
  unreachable(hasEnded?: boolean): void;
  /** The connection attempt failed, or the connection was lost. */
  lost(): void;
  /** Reports whether a snapshot was delivered. */
  snapshotDone(ok: boolean): void;
  /** This manager has been removed from the Raft group. */
  removed(): void;
  /** Another host has this manager's identity, and the other managers follow that host. */
  copied(reason: string): void;
  /** The member has become reachable or unreachable. */
  activityChanged(): void;
}

export interface PeerLinkOptions extends PeerLinkEvents {
  readonly raftId: RaftId;
  readonly nodeId: string;
  readonly address: string;
  readonly clock: Clock;
  readonly log: Logger;
  /** Returns the multiplier for the member's timeouts. */
  patience(): number;
  /** The ID by which this manager's process identifies itself to peers. */
  readonly ownProcessId: string;
  /** Returns this manager's certificate. Called for each connection. */
  identity(): ServerIdentity;
}

interface Waiting {
  readonly kind: "waiting";
  readonly cancel: CancelTimer;
}

interface Connecting {
  readonly kind: "connecting";
  readonly abort: AbortController;
}

interface Connected {
  readonly kind: "connected";
  readonly session: ClientHttp2Session;
  readonly pings: PingWatch;
  readonly sender: Sender;
  /** The member's process ID, if it has sent one. */
  processId?: string;
}

type State = Waiting | Connecting | Connected | { readonly kind: "stopped" };

export class PeerLink {
  readonly #options: PeerLinkOptions;
  readonly #queue: Message[] = [];
  #address: string;
  #state: State = { kind: "stopped" };
  #failures = 0;
  #attemptedAtMs: Millis = 0;
  #activeSinceMs: Millis | undefined;
  #isSendingSnapshot = false;
  /** Each outage is logged once, not on every attempt. */
  #isOutageKnown = false;

  constructor(options: PeerLinkOptions) {
    this.#options = options;
    this.#address = options.address;
    this.#connect();
  }

  get address(): string {
    return this.#address;
  }

  /** Number of queued messages. */
  get queuedCount(): number {
    return this.#queue.length;
  }

  /** The time since which messages have been delivered without failure; undefined if the last one failed. */
  get activeSinceMs(): Millis | undefined {
    return this.#activeSinceMs;
  }

  get nodeId(): string {
    return this.#options.nodeId;
  }

  /** The process ID of the member at this address; undefined if it is disconnected or does not send one. */
  get processId(): string | undefined {
    return this.#state.kind === "connected" ? this.#state.processId : undefined;
  }

  /** Pings the peer. Returns false if the connection is lost. */
  async isAnswering(): Promise<boolean> {
    const state = this.#state;
    if (state.kind !== "connected" || state.session.destroyed) return false;
    return await new Promise((resolve) => {
      state.session.ping((error) => resolve(error === null));
    });
  }

  /** Queues a message for `flush`. */
  add(message: Message): void {
    if (message.type === "snapshot") {
      this.#sendSnapshot(message).catch((error: Error) => {
        this.#options.log.error("failed to send a snapshot", { error: error.message });
        this.#isSendingSnapshot = false;
        this.#options.snapshotDone(false);
      });
      return;
    }
    const isUp = this.#state.kind === "connected" || this.#state.kind === "connecting";
    if (!isUp || this.#queue.length >= queuedMessagesMax) this.#options.unreachable();
    else this.#queue.push(message);
  }

  /** Sends the queued messages in as few writes as possible. */
  flush(): void {
    if (this.#state.kind === "connected") this.#state.sender.wake();
  }

  /** Makes a separate call on the link's connection. */
  async call(path: string, request: Uint8Array, timeoutMs: Millis): Promise<CallResult> {
    if (this.#state.kind !== "connected") {
      return { status: noConnection, reply: new Uint8Array() };
    }
    const { clock } = this.#options;
    return await callOnce(this.#state.session, { path, requests: [request], clock, timeoutMs });
  }

  /** Skips the backoff, because the member is known to be alive. */
  nudge(): void {
    if (this.#state.kind !== "waiting") return;
    this.#state.cancel();
    this.#failures = 0;
    const delayMs = this.#attemptedAtMs + reconnectDelays.firstMs - this.#options.clock.now();
    if (delayMs <= 0) this.#connect();
    else this.#wait(delayMs);
  }

  /** Reconnects at a new address. */
  moveTo(address: string): void {
    if (address === this.#address) return;
    this.#address = address;
    this.reconnect();
  }

  /** Opens a new connection, keeping the queued messages. */
  reconnect(): void {
    if (this.#state.kind === "stopped") return;
    this.#leave().catch(() => undefined);
    this.#failures = 0;
    this.#connect();
  }

  /** Closes the link. Resolves when pending writes have been flushed or have failed. */
  async stop(): Promise<void> {
    const left = this.#leave();
    this.#state = { kind: "stopped" };
    this.#activeSinceMs = undefined;
    await left;
  }

  #connect(): void {
    const { clock, identity, patience } = this.#options;
    const abort = new AbortController();
    const state: Connecting = { kind: "connecting", abort };
    this.#state = state;
    this.#attemptedAtMs = clock.now();
    openPeerSession({
      address: this.#address,
      identity: identity(),
      clock,
      timeoutMs: connectTimeoutMs * patience(),
      signal: abort.signal,
    }).then(
      (session) => {
        if (this.#state === state) this.#use(session);
        else session.destroy();
      },
      (error: Error) => {
        const { code } = Object(error.cause) as NodeJS.ErrnoException;
        if (this.#state === state) this.#lose(error.message, code === "ECONNREFUSED");
      },
    );
  }

  #use(session: ClientHttp2Session): void {
    const isCurrent = (): boolean =>
      this.#state.kind === "connected" && this.#state.session === session;
    const lose = (reason: string): void => {
      if (isCurrent()) this.#lose(reason);
      session.destroy();
    };
    session.once("close", () => lose("the connection was closed"));
    session.once("goaway", () => lose("the peer is closing the connection"));
    const { clock, patience } = this.#options;
    const pings = new PingWatch(session, {
      clock,
      patience,
      gone: () => lose("the peer is not responding"),
    });
    const context = {
      session,
      clock,
      queue: this.#queue,
      ownProcessId: this.#options.ownProcessId,
      identified: (nodeId: string, processId: string) => {
        // Another member may have taken over this address. Earlier versions do not identify themselves.
        if (nodeId !== this.#options.nodeId || processId === "") return;
        if (this.#state.kind === "connected" && isCurrent()) this.#state.processId = processId;
      },
      succeeded: () => {
        if (isCurrent()) this.#noteSuccess();
      },
    };
    const toCalls = (): void => {
      pings.stop();
      const failed = (result: CallStatus): void => {
        if (isCurrent()) this.#noteFailure(result);
      };
      const sender = new CallSender({ ...context, failed });
      this.#state = { kind: "connected", session, pings, sender };
      this.#noteSuccess();
      sender.wake();
    };
    const failed = (result: CallStatus): void => {
      if (!isCurrent()) return;
      if (result.code === status.UNIMPLEMENTED) {
        toCalls();
        return;
      }
      if (saysRemoved(result)) this.#options.removed();
      if (saysCopied(result)) this.#options.copied(result.details);
      lose(result.details === "" ? "the stream was closed" : result.details);
    };
    const sender = new LinkSender({ ...context, failed });
    this.#state = { kind: "connected", session, pings, sender };
  }

  #noteSuccess(): void {
    this.#failures = 0;
    if (this.#activeSinceMs !== undefined) return;
    this.#setActive(this.#options.clock.now());
    if (this.#isOutageKnown) this.#tell("reconnected to a manager");
    this.#isOutageKnown = false;
  }

  #setActive(sinceMs: Millis | undefined): void {
    const isChanged = (this.#activeSinceMs === undefined) !== (sinceMs === undefined);
    this.#activeSinceMs = sinceMs;
    if (isChanged) this.#options.activityChanged();
  }

  #noteFailure(result: CallStatus): void {
    this.#setActive(undefined);
    if (saysRemoved(result)) this.#options.removed();
    this.#tellOutage(result.details);
    this.#options.unreachable();
  }

  /** Handles a lost connection or a failed connection attempt. */
  #lose(reason: string, hasEnded = false): void {
    if (this.#state.kind === "connected") this.#state.pings.stop();
    this.#setActive(undefined);
    this.#queue.length = 0;
    this.#tellOutage(reason);
    this.#wait(backOffDelayMs(reconnectDelays, this.#failures));
    this.#failures += 1;
    this.#options.unreachable(hasEnded);
    this.#options.lost();
  }

  #wait(delayMs: Millis): void {
    const { clock } = this.#options;
    const cancel = clock.setTimer(clock.now() + delayMs, () => this.#connect());
    this.#state = { kind: "waiting", cancel };
  }

  /** Closes the current connection gracefully. */
  async #leave(): Promise<void> {
    const state = this.#state;
    if (state.kind === "waiting") state.cancel();
    if (state.kind === "connecting") state.abort.abort();
    if (state.kind !== "connected") return;
    const { session, pings, sender } = state;
    pings.stop();
    sender.finish();
    const { clock } = this.#options;
    await new Promise<void>((resolve) => {
      const cancel = clock.setTimer(clock.now() + drainMs, () => endPeerSession(session));
      session.once("close", () => {
        cancel();
        resolve();
      });
      if (session.destroyed) resolve();
      else session.close();
    });
  }

  /** Uses a separate call, so that later messages do not wait for the snapshot. */
  async #sendSnapshot(message: SnapshotMessage): Promise<void> {
    if (this.#state.kind !== "connected" || this.#isSendingSnapshot) {
      this.#options.snapshotDone(false);
      return;
    }
    this.#isSendingSnapshot = true;
    const { path } = services.Raft.StreamRaftMessage;
    const { clock } = this.#options;
    const requests = encodeSnapshotChunks(message);
    const options = { path, requests, clock, timeoutMs: snapshotTimeoutMs };
    const { status: result } = await callOnce(this.#state.session, options);
    this.#isSendingSnapshot = false;
    if (saysRemoved(result)) this.#options.removed();
    const ok = result.code === status.OK;
    this.#tell(
      ok ? "sent a snapshot to a manager" : "a manager did not accept a snapshot",
      result.details,
    );
    this.#options.snapshotDone(ok);
  }

  #tellOutage(reason: string): void {
    if (this.#isOutageKnown) return;
    this.#isOutageKnown = true;
    this.#tell("cannot reach a manager", reason, "warn");
  }

  #tell(what: string, reason = "", level: "info" | "warn" = "info"): void {
    const { raftId, log } = this.#options;
    const fields = { raftId, address: this.#address, ...(reason === "" ? {} : { reason }) };
    log[level](what, fields);
  }
}
