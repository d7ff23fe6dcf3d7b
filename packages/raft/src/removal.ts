// Safe member removal. A member that learns of its removal stops and discards its state. It is therefore notified only
// once the remaining members can recover from any crash without it, that is, once a majority of them has persisted both
// the change and a commit index that covers it. Otherwise, the survivor of a two-member group could restart with the
// old configuration and never win an election.
//
// The commit index alone never triggers an fsync. However, any entry appended after the leader applies the change is
// sent with a commit index that covers the change, and both are synced together. It is therefore enough for a majority
// to have such an entry.
//
// This requires the host to set RawNodeConfig.removedBy.
import { type Entry, isConfChange } from "./entry.ts";
import type { Raft } from "./raft.ts";
import type { RaftId } from "./raft-id.ts";
import type { TrackedMember } from "./tracker/tracker.ts";
import { transferLeadership } from "./transfer.ts";

/** A removal that is in the leader's log but not yet applied. */
export interface PendingRemoval {
  readonly id: RaftId;
  readonly index: number;
}

/** A removed member that has not been notified yet. */
export interface Leaver extends TrackedMember {
  /** The last log index at the time the leader applied the removal. */
  readonly lastIndex: number;
}

/** Finds an uncommitted removal in the log of a newly elected leader. */
export function findPendingRemoval(raft: Raft): PendingRemoval | undefined {
  if (raft.config.removedBy === undefined) return undefined;
  const { committed } = raft.log;
  const tail = raft.log.slice(committed + 1, raft.log.lastIndex() + 1, Number.MAX_SAFE_INTEGER);
  // Compacted entries are committed.
  if (tail === "compacted") return undefined;
  return tail.map((entry) => toPendingRemoval(raft, entry)).find((found) => found !== undefined);
}

export function toPendingRemoval({ config }: Raft, entry: Entry): PendingRemoval | undefined {
  const id = isConfChange(entry) ? config.removedBy?.(entry) : undefined;
  return id === undefined ? undefined : { id, index: entry.index };
}

/** Returns the commit index to send to `to`, which is held back if that member's removal is pending. */
export function toldCommit({ log, pendingRemoval }: Raft, to: RaftId): number {
  if (pendingRemoval?.id !== to) return log.committed;
  return Math.min(log.committed, pendingRemoval.index - 1);
}

/** Returns the highest index the leader may commit. It leaves committing its own removal to its successor. */
export function commitLimit({ id, pendingRemoval }: Raft): number {
  return pendingRemoval?.id === id ? pendingRemoval.index - 1 : Number.POSITIVE_INFINITY;
}

/** If the leader itself is being removed, transfers leadership to the most up-to-date active voter. */
export function makeWay(raft: Raft): void {
  if (raft.pendingRemoval?.id !== raft.id || raft.transferee !== undefined) return;
  const [successor] = raft.tracker
    .followers(raft.id)
    .filter(({ id, progress }) => progress.isActive && raft.tracker.isVoter(id))
    .sort((left, right) => right.progress.match - left.progress.match);
  if (successor !== undefined) transferLeadership(raft, successor.id);
}

/** Records which of the previous `followers` were removed by the change that the leader just applied. */
export function noteLeavers(raft: Raft, followers: readonly TrackedMember[]): void {
  if (raft.config.removedBy === undefined) return;
  const { log, tracker } = raft;
  const lastIndex = log.lastIndex();
  const leavers = [...raft.leavers, ...followers.map((member) => ({ ...member, lastIndex }))];
  raft.leavers = leavers.filter(({ id }) => !tracker.isMember(id));
  raft.pendingRemoval = undefined;
}

/** Dequeues the removed members that can now be notified safely. */
export function takeFreeLeavers(raft: Raft): readonly Leaver[] {
  const isFree = ({ lastIndex }: Leaver): boolean => raft.log.committed > lastIndex;
  const free = raft.leavers.filter(isFree);
  if (free.length > 0) raft.leavers = raft.leavers.filter((leaver) => !isFree(leaver));
  return free;
}
