// The in-memory replicated state, with two roots. The committed root is the state agreed by Raft. The speculative root
// also includes the transactions in flight, so a leader can write, propose and continue without waiting.
//
// Invariant: the speculative root equals the committed root with all in-flight transactions applied in order. Entries
// from other leaders are applied only when nothing is in flight.
import type { StoreAction, StoreSnapshot } from "@swarmkit/proto/types";
import { wireTexts } from "@swarmkit/spec/text";
import { assert } from "../lib/assert.ts";
import type { Millis } from "../lib/time.ts";
import { fromStoreAction } from "./actions.ts";
import { addAuthor } from "./authors.ts";
import {
  BatchWriter,
  type DroppedUpdate,
  type EncodeAction,
  encodeEvents,
  join,
  type Prepared,
  prepare,
} from "./batch-writer.ts";
import { Draft, type Stamp } from "./draft.ts";
import { droppedUpdatesMax, requestIdBytesMax, transactionBytesMax } from "./limits.ts";
import { createRoot, type Root, RootView } from "./root.ts";
import { fromSnapshot, toSnapshot } from "./snapshot.ts";
import { type TaskSummary, TaskTotals } from "./task-totals.ts";
import type {
  Authors,
  Batch,
  Commit,
  Proposal,
  ReadView,
  Scratch,
  StoreEvent,
  WriteTransaction,
} from "./types.ts";

/** The result of a transaction. `proposal` is undefined if there is nothing to commit. */
export type Transacted<R> =
  | { readonly ok: true; readonly value: R; readonly proposal: Proposal | undefined }
  | { readonly ok: false; readonly refusal: "too-large"; readonly message: string };

export interface MemoryStoreOptions {
  /** Encodes one action. Must be pure, and must return the exact bytes that the entry will contain. */
  readonly encodeAction: EncodeAction;
}

export interface StoreFork {
  readonly store: MemoryStore;
  readonly nextIndex: number;
  /** Without it, a plan reads every task. */
  readonly summary: TaskSummary | undefined;
}

const noBytes = new Uint8Array();

export class MemoryStore {
  readonly #encodeAction: EncodeAction;
  readonly #inFlight: Prepared[] = [];
  #committed: Root = createRoot();
  #committedIndex = 0;
  /** Undefined in a fork. */
  #totals: TaskTotals | undefined = new TaskTotals();
  #dropped: DroppedUpdate[] = [];

  constructor(options: MemoryStoreOptions) {
    this.#encodeAction = options.encodeAction;
  }

  /** Returns the current committed state. */
  view(): ReadView {
    return new RootView(this.#committed);
  }

  /** Returns the committed state with all in-flight transactions applied. A later `extend` may change the view. */
  latest(): ReadView {
    return new RootView(this.#speculative);
  }

  /** Returns a copy-on-write copy of the committed state. Later commits are not visible in it. */
  scratch(now: Millis): Scratch {
    const draft = new Draft(this.#committed, { index: this.#committedIndex + 1, now });
    return (change) => draft.run(change);
  }

  /** Returns an independent store with the committed state. Its proposals are not encoded, and no log can take them. */
  fork(): StoreFork {
    const store = new MemoryStore({ encodeAction: () => noBytes });
    store.#committed = this.#committed;
    store.#committedIndex = this.#committedIndex;
    store.#totals = undefined;
    return { store, nextIndex: this.#committedIndex + 1, summary: this.#totals?.summarize() };
  }

  /** The number of uncommitted proposals. */
  get inFlightCount(): number {
    return this.#inFlight.length;
  }

  /**
   * Runs one transaction on the speculative root. It is discarded if `change` throws, if `shouldKeep` rejects its
   * result, or if it is too large for one entry (1.5 MiB).
   */
  transact<R>(
    at: Stamp,
    change: (transaction: WriteTransaction) => R,
    shouldKeep: (value: R) => boolean = () => true,
  ): Transacted<R> {
    this.#assertNext(at.index);
    const draft = new Draft(this.#speculative, at);
    const value = draft.run(change);
    if (!shouldKeep(value) || draft.events.length === 0) {
      return { ok: true, value, proposal: undefined };
    }
    const { author, events } = draft;
    const actions = encodeEvents(events, this.#encodeAction, author);
    if (actions.bytes + requestIdBytesMax > transactionBytesMax) return tooLarge;
    const authors = addAuthor(undefined, { start: 0, end: events.length, author });
    const prepared = prepare(at.index, draft, actions, authors);
    this.#inFlight.push(prepared);
    return { ok: true, value, proposal: prepared.proposal };
  }

  /**
   * Like `transact`, but merges the transaction into the latest proposal, which must not have been submitted yet. The
   * returned proposal replaces that one. Returns undefined and discards the transaction if it needs its own entry.
   */
  extend<R>(
    now: Millis,
    change: (transaction: WriteTransaction) => R,
    shouldKeep: (value: R) => boolean,
    author = "",
  ): Transacted<R> | undefined {
    const last = this.#inFlight.at(-1);
    assert(last !== undefined, "there is no proposal to extend");
    const { index } = last.proposal;
    // Write to the proposal's own tables, so that an entry copies each tree node once, not once per transaction.
    const base = this.#inFlight.at(-2)?.root ?? this.#committed;
    const draft = new Draft(base, { index, now, author }, last.root);
    let joined: Prepared | undefined;
    try {
      const value = draft.run(change);
      if (!shouldKeep(value) || draft.events.length === 0) {
        return { ok: true, value, proposal: undefined };
      }
      if (draft.events.some((event) => isWrittenAgain(event, index))) return undefined;
      joined = join(last, draft, encodeEvents(draft.events, this.#encodeAction, author));
      return joined && { ok: true, value, proposal: joined.proposal };
    } finally {
      if (joined === undefined) draft.undoTo(0);
      else this.#inFlight[this.#inFlight.length - 1] = joined;
    }
  }

  /**
   * Runs many updates and packs them into as few entries as possible, with consecutive indexes from `nextIndex`. The
   * whole batch is discarded if `run` throws. An update that is too large for an entry is dropped individually, and
   * reported by `takeDroppedUpdates`.
   */
  batch(
    at: { readonly nextIndex: number; readonly now: Millis },
    run: (batch: Batch) => void,
  ): readonly Proposal[] {
    this.#assertNext(at.nextIndex);
    const writer = new BatchWriter(this.#speculative, { ...at, encodeAction: this.#encodeAction });
    run(writer);
    const { prepared, dropped } = writer.finish();
    this.#inFlight.push(...prepared);
    if (dropped.length > 0) this.#dropped = this.#dropped.concat(dropped).slice(-droppedUpdatesMax);
    return prepared.map(({ proposal }) => proposal);
  }

  /** Returns up to `droppedUpdatesMax` updates dropped since the last call, newest last. */
  takeDroppedUpdates(): readonly DroppedUpdate[] {
    const dropped = this.#dropped;
    this.#dropped = [];
    return dropped;
  }

  /** Commits one of this member's proposals. Proposals must be committed in the order in which they were made. */
  commit(proposal: Proposal): Commit {
    const first = this.#inFlight.shift();
    assert(first?.proposal === proposal, "a proposal was committed out of order");
    this.#committed = first.root;
    this.#committedIndex = proposal.index;
    this.#totals?.observe(first.events);
    return { index: proposal.index, events: first.events, authors: proposal.authors };
  }

  /** Applies a committed entry from another leader, or one replayed from the log. */
  apply(entry: {
    readonly index: number;
    readonly actions: readonly StoreAction[];
    readonly authors?: Authors;
  }): Commit {
    assert(
      this.#inFlight.length === 0,
      "another leader's entry was applied with proposals in flight",
    );
    this.#assertNext(entry.index);
    // The stamp is unused, because objects keep the metadata from the entry.
    const draft = new Draft(this.#committed, { index: entry.index, now: 0 });
    for (const action of entry.actions) draft.apply(fromStoreAction(action));
    this.#committed = draft.root;
    this.#committedIndex = entry.index;
    this.#totals?.observe(draft.events);
    return { index: entry.index, events: draft.events, authors: entry.authors };
  }

  /**
   * Discards all in-flight transactions after leadership is lost. Any that Raft still commits arrive through `apply`.
   */
  abandon(): void {
    this.#inFlight.length = 0;
  }

  /**
   * Returns the committed state as an immutable snapshot that can be encoded later. Allocates one array element per
   * object.
   */
  save(): StoreSnapshot {
    return toSnapshot(this.#committed);
  }

  /** Replaces the whole state, and returns the differences as events. Retains and freezes the snapshot's objects. */
  restore(snapshot: StoreSnapshot, index: number): Commit {
    assert(this.#inFlight.length === 0, "a snapshot was restored with proposals in flight");
    const { root, events } = fromSnapshot(snapshot, this.#committed);
    this.#committed = root;
    this.#committedIndex = index;
    this.#totals = new TaskTotals(root.task.all());
    return { index, events, isRestored: true };
  }

  get #speculative(): Root {
    return this.#inFlight.at(-1)?.root ?? this.#committed;
  }

  #assertNext(index: number): void {
    const last = this.#inFlight.at(-1)?.proposal.index ?? this.#committedIndex;
    assert(index > last, `index ${index} is not greater than the store's latest index ${last}`);
  }
}

/**
 * Whether an object is written twice in one entry. Both states would have the same version, so a client that read the
 * first could overwrite the second.
 */
function isWrittenAgain(event: StoreEvent, index: number): boolean {
  if (event.kind === "create") return false;
  const before = event.kind === "update" ? event.old : event.object;
  return before.meta.version.index === index;
}

const tooLarge = {
  ok: false,
  refusal: "too-large",
  message: wireTexts.entryTooLarge.format(),
} as const;
