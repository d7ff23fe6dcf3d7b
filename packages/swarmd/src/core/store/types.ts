// The store's interface. Objects are plain, frozen values, and every change creates a new object.
import type { AuthorSpan, StoreAction, Timestamp } from "@swarmkit/proto/types";
import type { Query, SwarmState, TableName, Tables } from "@swarmkit/spec/swarm-state";

export type { Query, TableName, Tables };

/** Undefined if the swarm made all of the changes itself. */
export type Authors = readonly AuthorSpan[] | undefined;

/** An immutable view of the state. */
export interface ReadView extends SwarmState {
  /** Returns the number of objects in a table. */
  count(table: TableName): number;
}

/** The reasons why a write can be rejected. Their messages are SwarmKit's, and clients match on some of them. */
export type WriteRefusal =
  "exists" | "not-found" | "name-conflict" | "out-of-sequence" | "kind-unregistered";

export type WriteResult =
  | { readonly ok: true }
  | { readonly ok: false; readonly reason: WriteRefusal; readonly message: string };

/** An atomic transaction. Its reads see its own writes. */
export interface WriteTransaction extends ReadView {
  /** The client that requested the transaction. Empty for the swarm's own. */
  readonly author: string;
  /** Sets `meta`: the version and the creation and update times. */
  create<T extends TableName>(table: T, object: Tables[T]): WriteResult;
  /** Fails if `object.meta.version` is not the stored version. Updates `meta`. */
  update<T extends TableName>(table: T, object: Tables[T]): WriteResult;
  remove<T extends TableName>(table: T, id: string): WriteResult;
}

/** A sequence of transactions. Reads see the latest state, including all earlier updates. */
export interface Batch extends ReadView {
  /** Makes one atomic change. Consecutive changes may share a Raft entry (up to 200 changes or 1.125 MiB). */
  update(change: (transaction: WriteTransaction) => void): void;
  /**
   * Whether the batch has as many changes as one turn of the event loop should make. It accepts more, but work that grows
   * with the number of tasks must stop here and resume in the next tick.
   */
  readonly isFull: boolean;
}

/** A change to one object in a commit. Only updates have `old`. */
export type StoreEvent = {
  [T in TableName]:
    | { readonly table: T; readonly kind: "create"; readonly object: Tables[T] }
    | {
        readonly table: T;
        readonly kind: "update";
        readonly object: Tables[T];
        readonly old: Tables[T];
      }
    | {
        readonly table: T;
        readonly kind: "remove";
        readonly object: Tables[T];
        /** Unset if it equals the object's `updatedAt`, or if the leader runs Docker or an older release. */
        readonly removedAt?: Timestamp;
      };
}[TableName];

/** The changes made by one committed Raft entry, in the order of its actions. */
export interface Commit {
  /** The entry's Raft index, which is also the `meta.version.index` of the objects that it wrote. */
  readonly index: number;
  readonly events: readonly StoreEvent[];
  /** Set if a leader's snapshot replaced many entries. The events are then their net effect. */
  readonly isRestored?: true;
  /** By the positions of the events. */
  readonly authors?: Authors;
}

/** A transaction that has been proposed to Raft. */
export interface Proposal {
  /** The Raft index at which the entry must be committed. Otherwise the proposal is abandoned. */
  readonly index: number;
  readonly actions: readonly StoreAction[];
  /** The encoded actions, in order, as they will appear in the entry. */
  readonly encodedActions: readonly Uint8Array[];
  /** An upper bound on the size of the actions in the entry, including framing. */
  readonly bytes: number;
  readonly authors?: Authors;
}

/**
 * Runs a transaction on a private copy of the state. Each transaction sees earlier ones' writes, and none is committed.
 */
export type Scratch = <R>(change: (transaction: WriteTransaction) => R) => R;
