import type { StoreAction } from "@swarmkit/proto/types";
import type { Millis } from "../lib/time.ts";
import { toStoreAction } from "./actions.ts";
import { addAuthor, authorBytes } from "./authors.ts";
import { Draft } from "./draft.ts";
import {
  actionFramingBytesMax,
  batchBytesMax,
  batchChangesMax,
  changesPerTransactionMax,
  requestIdBytesMax,
  transactionBytesMax,
} from "./limits.ts";
import type { Root } from "./root.ts";
import type {
  Authors,
  Batch,
  Proposal,
  Query,
  StoreEvent,
  TableName,
  Tables,
  WriteTransaction,
} from "./types.ts";

/** A transaction and the state that results from it. */
export interface Prepared {
  readonly proposal: Proposal;
  readonly root: Root;
  readonly events: StoreEvent[];
  readonly actions: EncodedActions;
}

/** An update in a batch that was dropped because it is too large for a Raft entry. */
export interface DroppedUpdate {
  /** The size that its entry would have had. */
  readonly bytes: number;
  /** The number of changes in the update. */
  readonly changes: number;
  /** The first object that the update would have changed. */
  readonly table: TableName;
  readonly id: string;
}

export type EncodeAction = (action: StoreAction) => Uint8Array;

/** Packs the updates of one batch into Raft entries, in order, without splitting any update. */
export class BatchWriter implements Batch {
  readonly #encodeAction: EncodeAction;
  readonly #now: Millis;
  readonly #prepared: Prepared[] = [];
  readonly #dropped: DroppedUpdate[] = [];
  #changeCount = 0;
  #index: number;
  #draft: Draft;
  #actions: EncodedActions = { list: [], encoded: [], bytes: 0 };

  constructor(base: Root, options: { nextIndex: number; now: Millis; encodeAction: EncodeAction }) {
    this.#encodeAction = options.encodeAction;
    this.#now = options.now;
    this.#index = options.nextIndex;
    this.#draft = new Draft(base, { index: this.#index, now: this.#now });
  }

  get isFull(): boolean {
    return this.#changeCount >= batchChangesMax;
  }

  get<T extends TableName>(table: T, id: string): Tables[T] | undefined {
    return this.#draft.get(table, id);
  }

  find<T extends TableName>(table: T, query: Query<T>): readonly Tables[T][] {
    return this.#draft.find(table, query);
  }

  count(table: TableName): number {
    return this.#draft.count(table);
  }

  update(change: (transaction: WriteTransaction) => void): void {
    const before = this.#actions.list.length;
    this.#draft.run(change);
    if (this.#draft.events.length === before) return;
    const added = encodeEvents(this.#draft.events.slice(before), this.#encodeAction);
    this.#changeCount += added.list.length;
    if (added.bytes + requestIdBytesMax > transactionBytesMax) this.#drop(before, added);
    else if (before > 0 && !hasRoom(this.#actions, added)) this.#moveToNextEntry(before);
    else append(this.#actions, added);
  }

  /** Finishes the batch. Returns the transactions in order, and the updates that were dropped. */
  finish(): { readonly prepared: readonly Prepared[]; readonly dropped: readonly DroppedUpdate[] } {
    this.#closeEntry();
    return { prepared: this.#prepared, dropped: this.#dropped };
  }

  /** Moves the last update, which does not fit, to the start of the next entry and restamps it with that index. */
  #moveToNextEntry(before: number): void {
    const moved = this.#draft.undoTo(before);
    this.#closeEntry();
    this.#draft.redo(moved);
    append(this.#actions, encodeEvents(this.#draft.events, this.#encodeAction));
  }

  #closeEntry(): void {
    if (this.#actions.list.length === 0) return;
    this.#prepared.push(prepare(this.#index, this.#draft, this.#actions));
    this.#index += 1;
    this.#draft = new Draft(this.#draft.root, { index: this.#index, now: this.#now });
    this.#actions = { list: [], encoded: [], bytes: 0 };
  }

  #drop(before: number, added: EncodedActions): void {
    const [first] = this.#draft.undoTo(before);
    if (first === undefined) return;
    this.#dropped.push({
      bytes: added.bytes + requestIdBytesMax,
      changes: added.list.length,
      table: first.table,
      id: first.object.id,
    });
  }
}

/** Actions and their encodings. */
export interface EncodedActions {
  readonly list: StoreAction[];
  readonly encoded: Uint8Array[];
  /** An upper bound on their size in an entry, including framing. */
  bytes: number;
}

export function encodeEvents(
  events: readonly StoreEvent[],
  encodeAction: EncodeAction,
  author = "",
): EncodedActions {
  const list = events.map(toStoreAction);
  const encoded = list.map(encodeAction);
  let bytes = authorBytes(author);
  for (const action of encoded) bytes += action.length + actionFramingBytesMax;
  return { list, encoded, bytes };
}

export function prepare(
  index: number,
  { events, root }: Pick<Draft, "events" | "root">,
  actions: EncodedActions,
  authors?: Authors,
): Prepared {
  const { bytes, encoded, list } = actions;
  const proposal: Proposal = { index, actions: list, encodedActions: encoded, bytes, authors };
  return { proposal, root, events, actions };
}

/**
 * Merges a transaction into the log entry of the earlier transaction that it depends on. The result takes over the arrays
 * of `first`. Returns undefined if the entry would be too large.
 */
export function join(first: Prepared, draft: Draft, added: EncodedActions): Prepared | undefined {
  const { actions, events, proposal } = first;
  if (!hasRoom(actions, added)) return undefined;
  const start = events.length;
  append(actions, added);
  events.push(...draft.events);
  const authors = addAuthor(proposal.authors, { start, end: events.length, author: draft.author });
  return prepare(proposal.index, { events, root: draft.root }, actions, authors);
}

function hasRoom({ bytes, list }: EncodedActions, added: EncodedActions): boolean {
  return (
    list.length + added.list.length <= changesPerTransactionMax &&
    bytes + added.bytes < batchBytesMax
  );
}

function append(actions: EncodedActions, added: EncodedActions): void {
  actions.list.push(...added.list);
  actions.encoded.push(...added.encoded);
  actions.bytes += added.bytes;
}
