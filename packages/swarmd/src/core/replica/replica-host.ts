/** A committed entry whose data is an encoded InternalRaftRequest. */
export interface AppliedEntry {
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

/**
 * The replica's callbacks into the store and the manager. They are called one at a time from the replica's apply(), and
 * may make proposals. An exception means that the store cannot continue.
 */
export interface ReplicaHost {
  /** Called once for each committed entry, in log order. */
  applyEntry(entry: AppliedEntry): void;
  /** The membership change at `index` has been committed and applied. */
  confChangeApplied(index: number): void;
  /** Throws if an encoded StoreSnapshot cannot be decoded. Has no side effects. */
  checkSnapshot(store: Uint8Array): void;
  /**
   * Replaces the store with an encoded StoreSnapshot that covers all entries up to `index`. `events` is the snapshot's
   * event history, if it has one.
   */
  restoreSnapshot(store: Uint8Array, index: number, events?: Uint8Array): void;
  /**
   * Reports when the manager should start or stop acting as leader. It starts once all earlier entries are applied.
   * When it stops, this member treats in-flight proposals as lost, even though they may still be committed.
   */
  leadershipChanged(isLeader: boolean): void;
  /** The known leader changed, including to this member or to none, or a stall began or ended. */
  leaderChanged(): void;
  /** The members or their addresses changed. */
  membersChanged(): void;
  /** This member was removed from the group and must stop. */
  removed(): void;
  /** The read requested with this context can now be served. */
  readReady(context: Uint8Array): void;
}
