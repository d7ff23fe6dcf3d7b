// Tracks the leader so that leader-only calls are routed to it, and transfers leadership when this manager stops.
import type { RaftId } from "@swarmkit/raft";
import type { ManagerCore } from "../../../core/manager/manager-core.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { LeaderConnections } from "../../grpc/forward/leader-route.ts";

/** Maximum time that a stopping leader waits for its successor, in milliseconds. */
const handOverTimeoutMs = 1000;

/**
 * Calls are held until a new leader commits, because it would reject them and the retries would delay that commit.
 * After this many milliseconds they are sent anyway, since this manager may just be behind on a long log.
 */
const unheardMsMax = 2000;

export interface LeaderTrackerOptions {
  readonly core: Pick<ManagerCore, "handOver" | "isLeading" | "replica">;
  readonly connections: Pick<LeaderConnections, "prepare" | "setLeader" | "setStalled">;
  readonly clock: Clock;
}

export class LeaderTracker {
  readonly #options: LeaderTrackerOptions;
  readonly #waiters = new Set<() => void>();
  /** The leader from which no commit has been seen yet. */
  #unheard:
    | { readonly raftId: RaftId; readonly cancel: CancelTimer; isOverdue: boolean }
    | undefined;

  constructor(options: LeaderTrackerOptions) {
    this.#options = options;
  }

  /**
   * Call when the leader or its reachability may have changed. Calls are routed to a leader only once it accepts
   * writes.
   */
  update(): void {
    const { connections, core } = this.#options;
    const { replica, isLeading } = core;
    const member = replica.leaderMember();
    const isOther = member !== undefined && member.raftId !== replica.raftId;
    const isTaking = isOther && this.#isTaking(member.raftId);
    if (!isOther) this.#forgetUnheard();
    connections.setLeader(isLeading ? "self" : isTaking ? member : undefined);
    connections.setStalled(replica.isStalled);
    const members = replica.membership.members();
    connections.prepare(members.filter(({ raftId }) => raftId !== replica.raftId));
    for (const wake of [...this.#waiters]) wake();
  }

  #isTaking(raftId: RaftId): boolean {
    const { clock, core } = this.#options;
    if (core.replica.hasLeaderCommitted) {
      this.#forgetUnheard();
      return true;
    }
    if (this.#unheard?.raftId !== raftId) {
      this.#forgetUnheard();
      const cancel = clock.setTimer(clock.now() + unheardMsMax, () => {
        if (this.#unheard !== undefined) this.#unheard.isOverdue = true;
        this.update();
      });
      this.#unheard = { raftId, cancel, isOverdue: false };
    }
    return this.#unheard.isOverdue;
  }

  #forgetUnheard(): void {
    this.#unheard?.cancel();
    this.#unheard = undefined;
  }

  /**
   * Transfers leadership, if this manager has it, to a responsive manager, so that calls are delayed only for the
   * transfer.
   */
  async handOver(): Promise<void> {
    const { clock, core } = this.#options;
    if (!core.handOver()) return;
    const { replica } = core;
    await new Promise<void>((resolve) => {
      const isOver = (): boolean => ![undefined, replica.raftId].includes(replica.leader);
      const cancel = clock.setTimer(clock.now() + handOverTimeoutMs, resolve);
      this.#waiters.add(() => {
        if (!isOver()) return;
        cancel();
        resolve();
      });
    });
  }
}
