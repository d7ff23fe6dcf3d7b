// Where the leader is, and the connections to it.
import type { Load } from "../../../core/lib/load.ts";
import type { Clock } from "../../base/clock.ts";
import type { Trust } from "../client/connection.ts";
import { RpcError } from "../rpc-error.ts";
import { LeaderLanes } from "./leader-lanes.ts";

/** Who leads, as a manager that has calls for the leader sees it. */
export type Leader =
  | { readonly kind: "self" }
  | { readonly kind: "remote"; readonly lanes: Pick<LeaderLanes, "poolFor"> };

/** What the services of a manager ask to find the leader. */
export interface LeaderRoute {
  /** The leader, the same object as long as it is the same; undefined while none is known. */
  readonly leader: Leader | undefined;
  /** Since when none is known, on the clock's time; undefined while one is. */
  readonly leaderlessSinceMs: number | undefined;
  /** Addresses of managers that this one cannot reach. */
  readonly unreachedAddresses?: readonly string[];
  /**
   * Resolves at the next change, after `timeoutMs`, or when the signal is aborted; rejects with an
   * `RpcError` when too many wait already.
   */
  changed(timeoutMs: number, signal: AbortSignal): Promise<void>;
  now(): number;
}

/** A member that leads. */
export interface RemoteLeader {
  readonly nodeId: string;
  /** Its `host:port`. */
  readonly addr: string;
}

/**
 * Calls under way on a leader that leads no more have this time to be answered, in milliseconds: one that
 * is alive says that it lost the lead, and of one that is dead nothing will come.
 */
const drainMs = 1000;
/** Calls that may wait for a change at once; after a failover all agents call. */
const waitingMax = 10_000;

/** The route of a manager, fed with what Raft knows. */
export class LeaderConnections implements LeaderRoute {
  readonly #clock: Clock;
  readonly #trust: () => Trust;
  readonly #findUnreached: () => readonly string[];
  readonly #waiting = new Set<() => void>();
  /** Lanes that take no new calls, of leaders that still lead or led a moment ago. */
  readonly #retired = new Set<LeaderLanes>();
  /** Ready connections to managers that may lead next, by `keyOf`. */
  readonly #spares = new Map<string, LeaderLanes>();
  #others: readonly RemoteLeader[] = [];
  #remote: { readonly member: RemoteLeader; readonly lanes: LeaderLanes } | undefined;
  #leader: Leader | undefined;
  #leaderlessSinceMs: number | undefined;
  #isClosed = false;

  /** `trust` gives the certificate to show, as it is when a connection to a new leader is made. */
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

  get unreachedAddresses(): readonly string[] {
    return this.#findUnreached();
  }

  /** Calls that wait for a change. */
  get load(): Load {
    return { name: "calls-without-leader", used: this.#waiting.size, max: waitingMax };
  }

  now(): number {
    return this.#clock.now();
  }

  /**
   * Tells who leads: "self" once this manager can answer as the leader, and not before; until then
   * calls wait. Without a leader the connections to the last one stay: it may turn out that it
   * has led all the time, and its streams need not be opened anew.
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

  /**
   * Has connections to the other managers ready: whoever leads next has the agents of a whole swarm at its door, and
   * would take a new connection after theirs.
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
      // One that cannot be reached is tried again with the next change.
      lanes.prepare();
    }
  }

  /** New connections show the certificate as it is from now on; streams go on where they are. */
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
      const message = "too many calls wait for a leader; try again in a moment";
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

  /** Ends all connections. */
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

  /** The leader so far is one no more. */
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
