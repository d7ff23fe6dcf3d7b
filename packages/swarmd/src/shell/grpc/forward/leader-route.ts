// Tracks the current leader and the connections to it.
import type { Load } from "../../../core/lib/load.ts";
import type { Clock } from "../../base/clock.ts";
import type { Trust } from "../client/connection.ts";
import { RpcError } from "../rpc-error.ts";
import { LeaderLanes } from "./leader-lanes.ts";
import type { ManagerReach } from "./no-leader.ts";

/** The leader, as seen by a manager that routes calls to it. */
export type Leader =
  | { readonly kind: "self" }
  | { readonly kind: "remote"; readonly lanes: Pick<LeaderLanes, "poolFor"> };

/** The interface through which a manager's services find the leader. */
export interface LeaderRoute {
  /** The leader, or undefined if none is known. The object stays the same until the leader changes. */
  readonly leader: Leader | undefined;
  /** The clock time since which no leader has been known; undefined while there is one. */
  readonly leaderlessSinceMs: number | undefined;
  /** Whether this manager's disk hangs, so that waiting for a leader is pointless. */
  readonly isStalled: boolean;
  readonly reach: ManagerReach;
  /**
   * Resolves on the next leader change, after `timeoutMs`, or when the signal is aborted. Rejects with an `RpcError` if
   * too many calls are already waiting.
   */
  changed(timeoutMs: number, signal: AbortSignal): Promise<void>;
  now(): number;
}

/** A remote member that is the leader. */
export interface RemoteLeader {
  readonly nodeId: string;
  /** The member's `host:port`. */
  readonly addr: string;
}

/**
 * Time allowed for calls in progress on a former leader to finish, in milliseconds. A live manager quickly reports that
 * it lost leadership, and a dead one never responds.
 */
const drainMs = 1000;
/** Maximum number of calls waiting for a leader. After a failover, all agents call at once. */
const waitingMax = 10_000;

/** A manager's route to the leader, updated from Raft. */
export class LeaderConnections implements LeaderRoute {
  readonly #clock: Clock;
  readonly #trust: () => Trust;
  readonly #findUnreached: () => readonly string[];
  readonly #waiting = new Set<() => void>();
  /** Lanes to current or recent leaders that no longer accept new calls. */
  readonly #retired = new Set<LeaderLanes>();
  /** Standby connections to managers that may become the leader, keyed by `keyOf`. */
  readonly #spares = new Map<string, LeaderLanes>();
  #others: readonly RemoteLeader[] = [];
  #remote: { readonly member: RemoteLeader; readonly lanes: LeaderLanes } | undefined;
  #leader: Leader | undefined;
  #leaderlessSinceMs: number | undefined;
  #isClosed = false;
  #isStalled = false;

  /** `trust` supplies the current certificate whenever a connection to a new leader is opened. */
  constructor(options: {
    readonly clock: Clock;
    readonly trust: () => Trust;
    readonly findUnreached?: () => readonly string[];
  }) {
    this.#findUnreached = options.findUnreached ?? (() => []);
    this.#clock = options.clock;
    this.#trust = options.trust;
    this.#leaderlessSinceMs = options.clock.now();
  }

  get leader(): Leader | undefined {
    return this.#leader;
  }

  get leaderlessSinceMs(): number | undefined {
    return this.#leaderlessSinceMs;
  }

  get isStalled(): boolean {
    return this.#isStalled;
  }

  get reach(): ManagerReach {
    return { managerCount: this.#others.length + 1, unreached: this.#findUnreached() };
  }

  /** The number of calls waiting for a leader. */
  get load(): Load {
    return { name: "calls-without-leader", used: this.#waiting.size, max: waitingMax };
  }

  now(): number {
    return this.#clock.now();
  }

  /**
   * Sets the leader. Pass "self" only once this manager can serve as the leader; calls wait until then. While there is
   * no leader, the connections to the previous one stay open, so that its streams survive if it turns out to still be
   * the leader.
   */
  setLeader(leader: RemoteLeader | "self" | undefined): void {
    if (this.#isClosed) return;
    if (leader === undefined) {
      if (this.#leader === undefined) return;
      this.#leaderlessSinceMs = this.#clock.now();
      this.#change(undefined);
      return;
    }
    this.#leaderlessSinceMs = undefined;
    if (leader === "self") {
      if (this.#leader?.kind === "self") return;
      this.#leave();
      this.#change({ kind: "self" });
    } else {
      this.#follow(leader);
    }
  }

  /** Calls that wait for a leader fail when a stall begins, and may wait again when it ends. */
  setStalled(isStalled: boolean): void {
    if (isStalled === this.#isStalled) return;
    this.#isStalled = isStalled;
    if (this.#leader !== undefined) return;
    this.#leaderlessSinceMs = this.#clock.now();
    this.#change(undefined);
  }

  /**
   * Opens standby connections to the other managers. A new leader is flooded with connections from agents, and a new
   * connection from this manager would queue behind them.
   */
  prepare(others: readonly RemoteLeader[]): void {
    if (this.#isClosed) return;
    this.#others = others;
    const wanted = new Map(others.map((member) => [keyOf(member), member]));
    for (const [key, lanes] of this.#spares) {
      if (wanted.has(key) && !lanes.isLost) continue;
      lanes.close();
      this.#spares.delete(key);
    }
    if (this.#remote !== undefined) wanted.delete(keyOf(this.#remote.member));
    for (const [key, { addr }] of wanted) {
      if (this.#spares.has(key)) continue;
      const lanes = new LeaderLanes(addr, this.#trust());
      this.#spares.set(key, lanes);
      // An unreachable manager is retried on the next change.
      lanes.prepare();
    }
  }

  /** Makes new connections use the current certificate. Existing streams stay on their connections. */
  identityChanged(): void {
    this.#closeSpares();
    const remote = this.#remote;
    if (remote !== undefined) {
      this.#retire(remote.lanes);
      this.#connect(remote.member);
      if (this.#leader?.kind === "remote") this.#showRemote();
    }
    this.prepare(this.#others);
  }

  changed(timeoutMs: number, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    if (this.#waiting.size >= waitingMax) {
      const message = "too many requests are waiting for a leader; try again shortly";
      return Promise.reject(new RpcError("resource-exhausted", message));
    }
    return new Promise((resolve) => {
      const settle = (): void => {
        this.#waiting.delete(settle);
        signal.removeEventListener("abort", settle);
        cancelTimer();
        resolve();
      };
      const cancelTimer = this.#clock.setTimer(this.#clock.now() + timeoutMs, settle);
      this.#waiting.add(settle);
      signal.addEventListener("abort", settle, { once: true });
    });
  }

  /** Closes all connections. */
  close(): void {
    this.#isClosed = true;
    this.#closeSpares();
    this.#remote?.lanes.close();
    for (const lanes of this.#retired) lanes.close();
    this.#retired.clear();
  }

  #follow(member: RemoteLeader): void {
    const remote = this.#remote;
    const isSame = remote?.member.nodeId === member.nodeId && remote.member.addr === member.addr;
    if (isSame && this.#leader?.kind === "remote") return;
    if (!isSame) {
      this.#leave();
      this.#connect(member);
    }
    this.#showRemote();
  }

  #connect(member: RemoteLeader): void {
    const key = keyOf(member);
    const lanes = this.#spares.get(key) ?? new LeaderLanes(member.addr, this.#trust());
    this.#spares.delete(key);
    this.#remote = { member, lanes };
  }

  #closeSpares(): void {
    for (const lanes of this.#spares.values()) lanes.close();
    this.#spares.clear();
  }

  #showRemote(): void {
    const lanes = this.#remote?.lanes;
    if (lanes === undefined) return;
    lanes.prepare();
    this.#change({ kind: "remote", lanes });
  }

  /** Retires the connections to the previous leader. */
  #leave(): void {
    if (this.#remote !== undefined) this.#retire(this.#remote.lanes);
    this.#remote = undefined;
    const retired = [...this.#retired];
    if (retired.length === 0) return;
    this.#clock.setTimer(this.#clock.now() + drainMs, () => {
      for (const lanes of retired) {
        lanes.close();
        this.#retired.delete(lanes);
      }
    });
  }

  #retire(lanes: LeaderLanes): void {
    lanes.retire();
    this.#retired.add(lanes);
  }

  #change(leader: Leader | undefined): void {
    this.#leader = leader;
    for (const wake of [...this.#waiting]) wake();
  }
}

function keyOf({ nodeId, addr }: RemoteLeader): string {
  return `${nodeId} ${addr}`;
}
