import type { Meta, Timestamp } from "@swarmkit/proto/types";
import { wireTexts } from "@swarmkit/spec/text";
import { assert } from "../lib/assert.ts";
import { isEqual } from "../lib/equal.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import type { Change } from "./actions.ts";
import { deepFreeze, freezeUpdate } from "./freeze.ts";
import { type Root, RootView, tableOf } from "./root.ts";
import { tableNames } from "./schema.ts";
import type { Table } from "./table.ts";
import type {
  Query,
  StoreEvent,
  TableName,
  Tables,
  WriteRefusal,
  WriteResult,
  WriteTransaction,
} from "./types.ts";

/** The version and time recorded on the objects that a draft writes. */
export interface Stamp {
  /** The Raft index of the transaction's entry. */
  readonly index: number;
  readonly now: Millis;
  readonly author?: string | undefined;
}

const refusalTexts: Readonly<Record<WriteRefusal, string>> = {
  exists: "object already exists",
  "not-found": "object does not exist",
  "name-conflict": "name conflicts with an existing object",
  "out-of-sequence": wireTexts.outOfSequence.format(),
  "kind-unregistered": "object kind is unregistered",
};

/**
 * A copy-on-write transaction on top of a root, which it does not modify. Writes are validated and stamped, and can be
 * undone back to a given point.
 *
 * A written object's version is the index of its own transaction. SwarmKit uses the commit index at the start of the
 * transaction. With many transactions in flight, that would give two states of an object the same version and let a
 * stale update succeed.
 */
export class Draft implements WriteTransaction {
  readonly #stamp: Stamp;
  readonly #base: Root;
  readonly #events: StoreEvent[] = [];
  #root: Root;
  #view: RootView;
  #isOpen = false;
  #newMeta: Meta | undefined;

  /** `root` is the result of an earlier draft on the same base. Its copies of tables are modified in place. */
  constructor(base: Root, stamp: Stamp, root: Root = base) {
    this.#base = base;
    this.#root = root;
    this.#view = new RootView(this.#root);
    this.#stamp = stamp;
  }

  /** Runs a change. The draft accepts validated writes only until the change returns. */
  run<R>(change: (transaction: WriteTransaction) => R): R {
    assert(!this.#isOpen, "a transaction was started inside another one");
    this.#isOpen = true;
    try {
      return change(this);
    } finally {
      this.#isOpen = false;
    }
  }

  /** The writes so far, in order. */
  get events(): StoreEvent[] {
    return this.#events;
  }

  get author(): string {
    return this.#stamp.author ?? "";
  }

  get root(): Root {
    return this.#root;
  }

  get<T extends TableName>(table: T, id: string): Tables[T] | undefined {
    return this.#view.get(table, id);
  }

  find<T extends TableName>(table: T, query: Query<T>): readonly Tables[T][] {
    return this.#view.find(table, query);
  }

  count(table: TableName): number {
    return this.#view.count(table);
  }

  create<T extends TableName>(table: T, object: Tables[T]): WriteResult {
    this.#assertOpen();
    const refusal = this.#checkObject(table, object, true);
    if (refusal !== undefined) return refuse(refusal);
    const isNew = this.#add(table, { ...object, meta: this.#stampMeta(object.meta, undefined) });
    return isNew ? { ok: true } : refuse("exists");
  }

  update<T extends TableName>(table: T, object: Tables[T]): WriteResult {
    this.#assertOpen();
    const refusal = this.#checkObject(table, object, false);
    if (refusal !== undefined) return refuse(refusal);
    const old = this.get(table, object.id);
    if (old === undefined) return refuse("not-found");
    if (object.meta.version.index !== old.meta.version.index) return refuse("out-of-sequence");
    this.#replace(table, { ...object, meta: this.#stampMeta(object.meta, old.meta) }, old);
    return { ok: true };
  }

  remove<T extends TableName>(table: T, id: string): WriteResult {
    this.#assertOpen();
    const old = this.get(table, id);
    if (old === undefined) return refuse("not-found");
    this.#remove(table, old, this.#meta.updatedAt);
    return { ok: true };
  }

  /**
   * Applies a change from a committed entry, keeping its metadata. The leader has already validated it, so a conflict
   * means that this member's state has diverged from the others'.
   */
  apply(change: Change): void {
    const { table, kind, object } = change;
    const refusal =
      kind === "remove" ? undefined : this.#checkObject(table, object, kind === "create");
    if (refusal !== undefined) diverge(change, `which is rejected: ${refusal}`);
    if (kind === "create") {
      if (!this.#add(table, object)) diverge(change, "which exists");
      return;
    }
    const old = this.get(table, object.id) ?? diverge(change, "which does not exist");
    if (kind === "remove") this.#remove(table, old, object.meta.updatedAt);
    else this.#replace(table, object, old);
  }

  /** Undoes all writes after the first `count` events, and returns the undone events. */
  undoTo(count: number): readonly StoreEvent[] {
    const undone = this.#events.splice(count);
    for (const event of undone.toReversed()) {
      const table = this.#own(event.table);
      if (event.kind === "create") table.delete(event.object.id);
      else table.put(event.kind === "update" ? event.old : event.object);
    }
    return undone;
  }

  /** Replays events undone in another draft, with this draft's version. */
  redo(events: readonly StoreEvent[]): void {
    for (const { table, kind, object } of events) {
      const old = this.get(table, object.id);
      const stamped = { ...object, meta: this.#restampMeta(object.meta) };
      if (old === undefined) this.#add(table, stamped);
      else if (kind === "remove") this.#remove(table, old, this.#meta.updatedAt);
      else this.#replace(table, stamped, old);
    }
  }

  #remove<T extends TableName>(
    table: T,
    object: Tables[T],
    removedAt: Timestamp | undefined,
  ): void {
    this.#own(table).delete(object.id);
    const hasOwnTime = removedAt !== undefined && !isEqual(removedAt, object.meta.updatedAt);
    const kind = "remove";
    const event = hasOwnTime ? { table, kind, object, removedAt } : { table, kind, object };
    this.#events.push(Object.freeze(event) as StoreEvent);
  }

  /** Returns false if the ID exists. Inserting finds that out, which saves a search of the table. */
  #add<T extends TableName>(table: T, object: Tables[T]): boolean {
    if (!this.#own(table).add(deepFreeze(object))) return false;
    this.#events.push(Object.freeze({ table, kind: "create", object }) as StoreEvent);
    return true;
  }

  #replace<T extends TableName>(table: T, object: Tables[T], old: Tables[T]): void {
    this.#own(table).put(freezeUpdate(object, old));
    this.#events.push(Object.freeze({ table, kind: "update", object, old }) as StoreEvent);
  }

  /** Returns a writable table, cloning it if it still belongs to the base. */
  #own<T extends TableName>(name: T): Table<T> {
    if (this.#root[name] === this.#base[name]) {
      this.#root = { ...this.#root, [name]: tableOf(this.#root, name).clone() };
      this.#view = new RootView(this.#root);
    }
    return tableOf(this.#root, name);
  }

  #checkObject<T extends TableName>(
    table: T,
    object: Tables[T],
    isNew: boolean,
  ): WriteRefusal | undefined {
    if (table === "resource" && this.#isKindUnregistered((object as Tables["resource"]).kind)) {
      return "kind-unregistered";
    }
    if (tableOf(this.#root, table).findNameOwner(object) !== undefined) return "name-conflict";
    if (table !== "extension" || !isNew) return undefined;
    // This comparison is case-sensitive, because SwarmKit's leaders accept any other capitalization.
    const { name } = (object as Tables["extension"]).annotations;
    return tableNames.some((builtIn) => builtIn === name) ? "name-conflict" : undefined;
  }

  #isKindUnregistered(kind: string): boolean {
    return this.find("extension", { by: "name", name: kind }).length === 0;
  }

  /** The metadata of a new object. All writes of the draft share its parts, which saves memory and time. */
  get #meta(): Meta {
    if (this.#newMeta === undefined) {
      const time = toTimestamp(this.#stamp.now);
      this.#newMeta = { version: { index: this.#stamp.index }, createdAt: time, updatedAt: time };
    }
    return this.#newMeta;
  }

  #stampMeta(meta: Meta, old: Meta | undefined): Meta {
    const { updatedAt, version } = this.#meta;
    const createdAt = old === undefined ? updatedAt : old.createdAt;
    if (meta.$unknown !== undefined || meta.version.$unknown !== undefined)
      return { ...this.#restampMeta(meta), createdAt, updatedAt };
    return old === undefined ? this.#meta : { version, createdAt, updatedAt };
  }

  #restampMeta(meta: Meta): Meta {
    return { ...meta, version: { ...meta.version, index: this.#stamp.index } };
  }

  #assertOpen(): void {
    assert(this.#isOpen, "a transaction was written to after it ended");
  }
}

function diverge({ kind, object, table }: Change, why: string): never {
  assert(false, `a committed entry tries to ${kind} ${table} ${object.id}, ${why}`);
}

function refuse(reason: WriteRefusal): WriteResult {
  return { ok: false, reason, message: refusalTexts[reason] };
}
