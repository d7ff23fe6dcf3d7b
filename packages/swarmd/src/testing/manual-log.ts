import type { ReplicaLog, ReplicatedStore } from "../core/replica/replicated-store.ts";

/** A single-member Raft log that commits only on request. */
export class ManualLog implements ReplicaLog {
  isLeader = true;
  /** Whether to reject proposals as "stopped", even though `isLeader` is still set. */
  isStopped = false;
  /** The maximum number of uncommitted entries. */
  capacity: number = Number.POSITIVE_INFINITY;
  /** Whether a leadership transfer is in progress. */
  isTransferring = false;
  readonly entries: {
    readonly index: number;
    readonly data: Uint8Array;
    readonly isConfChange?: boolean;
  }[] = [];
  /** The contexts of pending ReadIndex requests. */
  readonly reads: Uint8Array[] = [];
  committed = 0;
  /** Whether proposals can be deferred until `takeWork` is called. */
  isSaving = false;
  #deferred: (() => void) | undefined;

  lastIndex(): number {
    return this.entries.length;
  }

  propose(data: Uint8Array): ReturnType<ReplicaLog["propose"]> {
    return this.#append(data, false);
  }

  defer(propose: () => void): boolean {
    if (this.isSaving) this.#deferred = propose;
    return this.isSaving;
  }

  takeWork(): void {
    const propose = this.#deferred;
    this.#deferred = undefined;
    propose?.();
  }

  proposeConfChange(): ReturnType<ReplicaLog["proposeConfChange"]> {
    return this.#append(new Uint8Array(), true);
  }

  readIndex(context: Uint8Array): ReturnType<ReplicaLog["readIndex"]> {
    this.reads.push(context);
    return { ok: true };
  }

  /** Confirms the oldest pending read. */
  confirmRead(store: ReplicatedStore): void {
    const context = this.reads.shift();
    if (context !== undefined) store.readReady(context);
  }

  /** Applies the next entry to the store. Returns false if all entries are committed. */
  commitNext(store: ReplicatedStore): boolean {
    const entry = this.entries[this.committed];
    if (entry === undefined) return false;
    this.committed += 1;
    if (entry.isConfChange === true) store.confChangeApplied(entry.index);
    else store.applyEntry(entry);
    return true;
  }

  commitAll(store: ReplicatedStore): void {
    while (this.commitNext(store));
  }

  #append(data: Uint8Array, isConfChange: boolean): ReturnType<ReplicaLog["propose"]> {
    if (!this.isLeader) return { ok: false, reason: "not-leader" };
    if (this.isStopped) return { ok: false, reason: "stopped" };
    if (this.isTransferring) return { ok: false, reason: "transfer-pending" };
    if (this.entries.length - this.committed >= this.capacity) {
      return { ok: false, reason: "queue-full" };
    }
    const index = this.entries.length + 1;
    this.entries.push({ index, data, isConfChange });
    return { ok: true, index };
  }
}
