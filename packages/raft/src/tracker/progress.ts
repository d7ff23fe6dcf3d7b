// The leader's view of one follower's log (§5.3: nextIndex and matchIndex).
//
//            accepted append                         append compacted away
//   probe ───────────────────▶ replicate    probe, replicate ─────────▶ snapshot
//     ▲  ◀───────────────────── rejection,                                  │
//     │                         unreachable                                 │
//     └──────────────────────── installed, or reported by the host ─────────┘
import type { Inflights } from "./inflights.ts";

/**
 * - "probe": the leader sends one append at a time to find where the logs match.
 * - "replicate": the leader pipelines appends without waiting for responses.
 * - "snapshot": replication is paused until the snapshot is delivered.
 */
export type ProgressState = "probe" | "replicate" | "snapshot";

/** An append's last index (its previous index if it is empty), the size of its entries, and its commit index. */
export interface SentAppend {
  readonly lastIndex: number;
  readonly bytes: number;
  readonly commit: number;
}

/** Invariants: match < next, and match never decreases within a term. */
export class Progress {
  state: ProgressState = "probe";
  /** The highest index that the follower is known to have persisted. */
  match = 0;
  /** The index of the next entry to send. */
  next: number;
  /** In "snapshot": the index of the pending snapshot. */
  snapshotIndex = 0;
  /** In "probe": whether sending is paused until an append response or heartbeat response arrives. */
  isProbeSent = false;
  /** In "replicate": whether to send an append even if it is empty, to detect lost entries. */
  isAppendDue = false;
  /** The highest commit index sent to the follower, capped at the last entry sent. */
  sentCommit = 0;
  /** Whether the follower has responded since the last quorum check. Inactive followers get no snapshot. */
  isActive = false;
  readonly inflights: Inflights;

  constructor(next: number, inflights: Inflights) {
    this.next = next;
    this.inflights = inflights;
  }

  becomeProbe(): void {
    // After a snapshot, assume that the follower has every entry that the snapshot covers.
    const next = this.state === "snapshot" ? this.snapshotIndex + 1 : 0;
    this.reset("probe");
    this.next = Math.max(this.match + 1, next);
    this.sentCommit = Math.min(this.sentCommit, this.next - 1);
  }

  becomeReplicate(): void {
    this.reset("replicate");
    this.next = this.match + 1;
  }

  becomeSnapshot(index: number): void {
    this.reset("snapshot");
    this.snapshotIndex = index;
    this.next = index + 1;
  }

  /** Handles a successful append response. Returns whether the match index advanced. */
  maybeUpdate(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    this.isProbeSent = false;
    return true;
  }

  /**
   * Handles the rejection of an append whose previous index was `rejected`, using the follower's hint. Returns false
   * for a stale rejection, which must not undo later progress.
   */
  maybeDecrease(rejected: number, hintIndex: number): boolean {
    if (this.state === "replicate") {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
      return true;
    }
    if (this.state === "snapshot" || this.next - 1 !== rejected) return false;
    this.next = Math.max(Math.min(rejected, hintIndex + 1), this.match + 1);
    this.isProbeSent = false;
    return true;
  }

  /** Pauses replication until the follower responds to a heartbeat. */
  awaitSignOfLife(): void {
    if (this.state === "replicate") this.becomeProbe();
    this.isProbeSent = true;
  }

  /** Records an append that was just sent. */
  sent({ lastIndex, bytes, commit }: SentAppend): void {
    if (this.state === "replicate" && lastIndex >= this.next) {
      this.inflights.add(lastIndex, bytes);
      this.next = lastIndex + 1;
    }
    this.isProbeSent = this.state === "probe";
    this.isAppendDue = false;
    this.sentCommit = Math.max(this.sentCommit, Math.min(commit, lastIndex));
  }

  private reset(state: ProgressState): void {
    this.state = state;
    this.snapshotIndex = 0;
    this.isProbeSent = false;
    this.isAppendDue = false;
    this.inflights.reset();
  }
}
