import {
  type ConfChange,
  type ConfChangeRefusal,
  type ConfChangeV2,
  isConfChangeV2,
  tryConfChange,
} from "./conf-change.ts";
import { type EntryType, entryBytes } from "./entry.ts";
import type { Raft } from "./raft.ts";

/**
 * Why a proposal was rejected. Nothing was appended.
 * - "no-leader": no leader is known in this term, or this leader was removed. Retry once there is a leader.
 * - "not-leader": another member is the leader. Send the request to Status.leader.
 * - "queue-full": uncommittedBytesMax was reached. Retry after entries have been applied.
 * - "conf-change-pending": an earlier configuration change or the leader's no-op entry is not yet applied.
 * - "transfer-pending": a leadership transfer is in progress. Retry on the new leader or after electionTicks.
 * - Any other value: the configuration change is invalid (see ConfChangeRefusal).
 */
export type RefusalReason =
  | "no-leader"
  | "not-leader"
  | "queue-full"
  | "conf-change-pending"
  | "transfer-pending"
  | ConfChangeRefusal;

/**
 * The position of the appended entry, which is not yet committed. The proposal succeeds if an entry with this index
 * *and* term is committed. It is lost if the index is committed with a different term.
 */
export type ProposeResult =
  | { readonly ok: true; readonly index: number; readonly term: number }
  | { readonly ok: false; readonly reason: RefusalReason };

/** Appends an entry to the leader's log, or returns the reason for rejecting it. */
export function propose(raft: Raft, type: EntryType, data: Uint8Array): ProposeResult {
  if (raft.role !== "leader") {
    return refuse(raft.leader === undefined ? "no-leader" : "not-leader");
  }
  // A removed leader is about to step down, so a new entry might never reach a quorum.
  if (!raft.tracker.isVoter(raft.id)) return refuse("no-leader");
  if (raft.transferee !== undefined) return refuse("transfer-pending");
  const bytes = entryBytes(data);
  // Accept an oversized entry when nothing else is pending. Otherwise it could never be proposed.
  if (
    raft.uncommittedBytes > 0 &&
    raft.uncommittedBytes + bytes > raft.config.uncommittedBytesMax
  ) {
    return refuse("queue-full");
  }
  return { ok: true, index: raft.appendAsLeader(type, data), term: raft.term };
}

/**
 * Appends a configuration change unless one is pending. Quorums of consecutive configurations are guaranteed to overlap
 * only if each change is applied before the next is appended (Raft thesis, §4.1).
 */
export function proposeConfChange(
  raft: Raft,
  change: ConfChange | ConfChangeV2,
  encoded: Uint8Array,
): ProposeResult {
  if (raft.role === "leader") {
    if (raft.pendingConfChangeIndex > raft.log.applied) return refuse("conf-change-pending");
    const outcome = tryConfChange(raft.tracker.confState(), change);
    if (!outcome.ok) return outcome;
  }
  const result = propose(raft, isConfChangeV2(change) ? "conf-change-v2" : "conf-change", encoded);
  if (result.ok) raft.pendingConfChangeIndex = result.index;
  return result;
}

/**
 * Leaves an applied joint configuration that has autoLeave set. A new leader first waits for its no-op entry to be
 * applied. The entry bypasses size limits, because the group cannot finish the change without it.
 */
export function maybeLeaveJoint(raft: Raft): void {
  if (raft.role !== "leader" || !raft.tracker.isLeaveDue()) return;
  if (raft.pendingConfChangeIndex > raft.log.applied || raft.transferee !== undefined) return;
  raft.pendingConfChangeIndex = raft.appendAsLeader("conf-change-v2", new Uint8Array());
}

function refuse(reason: RefusalReason): ProposeResult {
  return { ok: false, reason };
}
