// Applies what Raft has committed to the replica's host: snapshots, entries and membership changes. It also reports
// leadership, reads and this member's removal, each of which must wait until the log is applied up to some index.
import type {
  ConfState,
  Entry,
  MemoryStorage,
  RaftId,
  RawNode,
  ReadState,
  Ready,
  Snapshot,
  SoftState,
} from "@swarmkit/raft";
import type { MembershipCodec } from "./codec.ts";
import { Membership } from "./membership.ts";
import type { ReplicaHost } from "./replica-host.ts";

export interface ApplierOptions {
  readonly raftId: RaftId;
  /** The persisted log, as read at startup. */
  readonly storage: MemoryStorage;
  /** The latest snapshot with its data, if any. The host is restored from it. */
  readonly snapshot: Snapshot | undefined;
  readonly host: ReplicaHost;
  readonly codec: MembershipCodec;
}

/** A term in which this member is the leader. */
interface Leadership {
  readonly term: number;
  /** The index of the term's first entry. */
  readonly firstIndex: number;
}

export class Applier {
  readonly membership: Membership = new Membership();
  readonly #options: ApplierOptions;
  readonly #node: Pick<RawNode, "applyConfChange" | "status">;
  #confState: ConfState;
  #appliedIndex: number;
  #appliedTerm = 0;
  #appliedBytes = 0;
  #softState: SoftState = { leader: undefined, role: "follower" };
  #leadership: Leadership | undefined;
  #isVisible = false;
  #isRemoved = false;
  #reads: ReadState[] = [];

  constructor(node: Pick<RawNode, "applyConfChange" | "status">, options: ApplierOptions) {
    this.#node = node;
    this.#options = options;
    this.#confState = options.storage.initialState().confState;
    this.#appliedIndex = options.snapshot?.metadata.index ?? 0;
  }

  /** Whether this member is the leader and has applied all entries from earlier terms. */
  get isLeader(): boolean {
    return this.#isVisible;
  }

  /** This member's role and the current leader, as of the last Ready that was applied. */
  get softState(): SoftState {
    return this.#softState;
  }

  /** The index of the last applied entry. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /** The term of the last applied entry. */
  get appliedTerm(): number {
    return this.#appliedTerm;
  }

  /** The total size of the entry data applied since startup. */
  get appliedBytes(): number {
    return this.#appliedBytes;
  }

  /** The Raft configuration as of appliedIndex. */
  get confState(): ConfState {
    return this.#confState;
  }

  /** Restores the host from the snapshot that was read at startup, if there is one. */
  start(): void {
    const { snapshot } = this.#options;
    if (snapshot === undefined) return;
    this.#restore(snapshot);
    // Notify the host now, because the log after the snapshot may contain no membership change.
    this.#options.host.membersChanged();
    this.#tellRemoval();
  }

  /** Applies a Ready's snapshot and committed entries, then reports what was waiting for them. */
  apply(ready: Ready): void {
    const { snapshot } = ready;
    // Handle loss of leadership first, because the state cannot be replaced while proposals are in flight.
    this.#noteRole(ready);
    if (snapshot !== undefined) {
      this.#options.storage.applySnapshot({ ...snapshot, data: new Uint8Array() });
      this.#restore(snapshot);
      this.#options.host.membersChanged();
    }
    const termBefore = this.#appliedTerm;
    for (const entry of ready.committedEntries) this.#applyEntry(entry);
    this.#reads.push(...ready.readStates);
    this.#showLeadership();
    const hasNewTerm = this.#appliedTerm !== termBefore;
    if (ready.softState !== undefined || hasNewTerm) this.#options.host.leaderChanged();
    this.#answerReads();
    this.#tellRemoval();
  }

  /** Tells the host that this member is no longer the leader, if it had been told otherwise. */
  endLeadership(): void {
    this.#leadership = undefined;
    if (!this.#isVisible) return;
    this.#isVisible = false;
    this.#options.host.leadershipChanged(false);
  }

  /** Ends a leadership that Raft has lost during a save. The Ready that says so waits for the disk. */
  checkLeadership(): void {
    if (this.#softState.role !== "leader" || this.#node.status().role === "leader") return;
    this.#softState = { leader: undefined, role: "follower" };
    this.endLeadership();
    this.#options.host.leaderChanged();
  }

  #restore(snapshot: Snapshot): void {
    const { confState, index } = snapshot.metadata;
    const { codec, host } = this.#options;
    const parts = codec.splitSnapshot(snapshot.data, `the raft snapshot at entry ${index}`);
    this.membership.restore(parts.membership);
    host.restoreSnapshot(parts.store, index, parts.events);
    this.#confState = confState;
    this.#appliedIndex = index;
    this.#appliedTerm = snapshot.metadata.term;
  }

  /** Must be called before the entries of the same Ready are applied. */
  #noteRole({ softState, hardState, entries }: Ready): void {
    if (softState !== undefined) this.#softState = softState;
    const isLeading = this.#softState.role === "leader";
    // Compare terms, because leadership can be lost and regained between two Readys.
    const isSameTerm = hardState === undefined || hardState.term === this.#leadership?.term;
    if (this.#leadership !== undefined && (!isLeading || !isSameTerm)) this.endLeadership();
    const last = entries.at(-1);
    if (isLeading && this.#leadership === undefined && last !== undefined) {
      this.#leadership = { term: last.term, firstIndex: last.index };
    }
  }

  #applyEntry(entry: Entry): void {
    this.#appliedIndex = entry.index;
    this.#appliedTerm = entry.term;
    this.#appliedBytes += entry.data.length;
    if (entry.type !== "normal") this.#applyConfChange(entry);
    else if (entry.data.length > 0) {
      const { data, index, term } = entry;
      this.#options.host.applyEntry({ data, index, term });
    }
  }

  #applyConfChange(entry: Entry): void {
    const { codec, host } = this.#options;
    const change = codec.decodeConfChange(entry);
    this.membership.apply(change, codec.decodeMember);
    this.#confState = this.#node.applyConfChange(change);
    host.confChangeApplied(entry.index);
    host.membersChanged();
  }

  /**
   * Tells the host if this member was removed. A leader reveals a removal only once the others can continue alone, so
   * the member can stop as soon as it sees it. All committed entries are applied first, because a recovery may add the
   * member back.
   */
  #tellRemoval(): void {
    const { raftId } = this.#options;
    const isOut = this.membership.isRemoved(raftId) || this.membership.isLeaving(raftId);
    if (this.#isRemoved || !isOut) return;
    if (this.#appliedIndex < this.#node.status().commit) return;
    this.#isRemoved = true;
    this.#options.host.removed();
  }

  /** Reports leadership to the host once all earlier entries are applied. */
  #showLeadership(): void {
    if (this.#isVisible || this.#leadership === undefined) return;
    if (this.#appliedIndex < this.#leadership.firstIndex) return;
    this.#isVisible = true;
    this.#options.host.leadershipChanged(true);
  }

  #answerReads(): void {
    if (this.#reads.length === 0) return;
    const isDue = ({ index }: ReadState): boolean => index <= this.#appliedIndex;
    const due = this.#reads.filter(isDue);
    this.#reads = this.#reads.filter((read) => !isDue(read));
    for (const { context } of due) this.#options.host.readReady(context);
  }
}
