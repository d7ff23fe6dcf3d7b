import type { ClusterSnapshot, RaftMember } from "@swarmkit/proto/types";
import { type ConfChange, type ConfChangeV2, isConfChangeV2, type RaftId } from "@swarmkit/raft";

/**
 * The members of the Raft group and their addresses. Raft itself knows only IDs. The other details come from membership
 * changes in the log and from snapshots.
 */
export class Membership {
  readonly #byId = new Map<RaftId, RaftMember>();
  /**
   * Removed IDs are never reused, so a removed member that returns is rejected. The exception is disaster recovery, in
   * which one member continues alone.
   */
  readonly #removed = new Set<RaftId>();
  /**
   * Removed members that must not be notified yet, because the others may still need them after a crash. A leader
   * proposes a membership change only after the previous one is applied, so the next change proves that a majority can
   * continue without them.
   */
  readonly #leaving = new Set<RaftId>();

  /** Returns all members in the order in which they joined. */
  members(): readonly RaftMember[] {
    return [...this.#byId.values()];
  }

  find(raftId: RaftId): RaftMember | undefined {
    return this.#byId.get(raftId);
  }

  /** Whether this ID belongs to a removed member that may be told of its removal. */
  isRemoved(raftId: RaftId): boolean {
    return this.#removed.has(raftId) && !this.#leaving.has(raftId) && !this.#byId.has(raftId);
  }

  /** Whether this ID belongs to a removed member that must not be told of its removal yet. */
  isLeaving(raftId: RaftId): boolean {
    return this.#leaving.has(raftId);
  }

  /** Whether any removed member is waiting for the next membership change before it can be notified. */
  get hasLeaving(): boolean {
    return this.#leaving.size > 0;
  }

  /** Applies a committed membership change. */
  apply(change: ConfChange | ConfChangeV2, decodeMember: (bytes: Uint8Array) => RaftMember): void {
    this.#leaving.clear();
    if (isConfChangeV2(change)) {
      // SwarmKit never writes V2 changes, but any removals in one must still be honored.
      for (const { type, nodeId } of change.changes)
        if (type === "remove-node") this.#remove(nodeId);
      return;
    }
    if (change.type === "remove-node") {
      this.#remove(change.nodeId);
      return;
    }
    const member = decodeMember(change.context);
    // As in SwarmKit, a change without member details affects only Raft.
    if (member.raftId !== "0" && member.raftId !== "") this.#byId.set(member.raftId, member);
  }

  toSnapshot(): ClusterSnapshot {
    return { members: this.members(), removed: [...this.#removed] };
  }

  /**
   * Snapshots do not record which members are still leaving. That is safe, because this member then has their removal
   * on disk.
   */
  restore({ members, removed }: ClusterSnapshot): void {
    this.#byId.clear();
    this.#removed.clear();
    this.#leaving.clear();
    for (const member of members) this.#byId.set(member.raftId, member);
    for (const raftId of removed) this.#removed.add(raftId);
  }

  #remove(raftId: RaftId): void {
    if (!this.isRemoved(raftId)) this.#leaving.add(raftId);
    this.#byId.delete(raftId);
    this.#removed.add(raftId);
  }
}
