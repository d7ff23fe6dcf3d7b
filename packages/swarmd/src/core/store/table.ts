import { compareText } from "@swarmkit/spec";
import { setNewest } from "../lib/keyed.ts";
import {
  createOrderedMap,
  loadOrderedMap,
  type OrderedMap,
  valuesWithPrefix,
} from "./ordered-map.ts";
import { Rows } from "./rows.ts";
import { type TableSchema, toIndexLookup, toNameKey } from "./schema.ts";
import type { Query, TableName, Tables } from "./types.ts";

/** Maps `KEY\0ID` to an object's row. */
type Index = OrderedMap<number>;

interface KeyIndex<Stored> {
  /** The `by` of the query that the index serves. */
  readonly name: string;
  readonly keyOf: (object: Stored) => string;
  readonly entries: Index;
}

/** A linked list of free rows, most recently freed first. */
type FreeRows = { readonly row: number; readonly next: FreeRows } | undefined;

interface Parts<T extends TableName> {
  readonly rows: Rows<Tables[T]>;
  readonly ids: OrderedMap<number>;
  /** Undefined if names are found by a full scan. */
  readonly names: Index | undefined;
  readonly indexes: readonly KeyIndex<Tables[T]>[];
  readonly knownRows: Map<string, number>;
  readonly rowCount: number;
  readonly freeRows: FreeRows;
}

/** An object's ID and row. */
interface Place {
  readonly id: string;
  readonly row: number;
}

/** Slack in the size limit of the row cache. */
const knownRowsSpare = 1024;
/** Shorter results are cheap to find again. */
const keptObjectsMin = 8;
const keptResultsMax = 64;

/**
 * The objects of one kind, with their indexes. `clone` is cheap, and neither copy sees the other's later writes.
 * Validation is left to the transaction.
 *
 * An object keeps the same row for its lifetime, so an update touches only the indexes whose keys changed.
 */
export class Table<T extends TableName> {
  readonly #schema: TableSchema<T>;
  readonly #rows: Rows<Tables[T]>;
  readonly #ids: OrderedMap<number>;
  readonly #names: Index | undefined;
  readonly #indexes: readonly KeyIndex<Tables[T]>[];
  /**
   * A cache of rows by object ID, which is faster than `#ids`. It is shared by all clones, so an entry may come from
   * another clone and must be verified.
   */
  readonly #knownRows: Map<string, number>;
  #rowCount: number;
  #freeRows: FreeRows;
  /** The latest lookup by name, until the next write. Most requests look up the same cluster and network. */
  #lastFound: { readonly name: string; readonly objects: readonly Tables[T][] } | undefined;

  /**
   * The results of costly queries, until the next write. Each node or service may repeat the same one, and callers can
   * cache what they derive from a result by its identity.
   */
  #kept: Map<string, readonly Tables[T][]> | undefined;

  private constructor(schema: TableSchema<T>, parts: Parts<T>) {
    this.#schema = schema;
    this.#rows = parts.rows;
    this.#ids = parts.ids;
    this.#names = parts.names;
    this.#indexes = parts.indexes;
    this.#knownRows = parts.knownRows;
    this.#rowCount = parts.rowCount;
    this.#freeRows = parts.freeRows;
  }

  static create<T extends TableName>(schema: TableSchema<T>): Table<T> {
    const indexes = Object.entries(schema.indexes).map(([name, keyOf]) => ({
      name,
      keyOf,
      entries: createOrderedMap<number>(),
    }));
    return new Table(schema, {
      rows: new Rows(),
      ids: createOrderedMap(),
      names: schema.areNamesScanned === true ? undefined : createOrderedMap(),
      indexes,
      knownRows: new Map(),
      rowCount: 0,
      freeRows: undefined,
    });
  }

  /** Bulk-loads a table. If two objects have the same ID, the last one wins. */
  static of<T extends TableName>(schema: TableSchema<T>, objects: readonly Tables[T][]): Table<T> {
    const knownRows = new Map<string, number>();
    const kept: Tables[T][] = [];
    for (const object of objects) {
      const row = knownRows.get(object.id) ?? kept.length;
      knownRows.set(object.id, row);
      kept[row] = object;
    }
    const rows = new Rows<Tables[T]>();
    for (const [row, object] of kept.entries()) rows.set(row, object);
    const indexes = Object.entries(schema.indexes).map(([name, keyOf]) => ({
      name,
      keyOf,
      entries: loadIndex(kept, (object) => keyOf(object) || undefined),
    }));
    const nameKeyOf = (object: Tables[T]): string | undefined => toOptionalKey(schema.name(object));
    return new Table(schema, {
      rows,
      ids: loadOrderedMap(kept.map(({ id }) => id)),
      names: schema.areNamesScanned === true ? undefined : loadIndex(kept, nameKeyOf),
      indexes,
      knownRows,
      rowCount: kept.length,
      freeRows: undefined,
    });
  }

  clone(): Table<T> {
    const indexes = this.#indexes.map(({ name, keyOf, entries }) => ({
      name,
      keyOf,
      entries: entries.clone(),
    }));
    return new Table(this.#schema, {
      rows: this.#rows.clone(),
      ids: this.#ids.clone(),
      names: this.#names?.clone(),
      indexes,
      knownRows: this.#knownRows,
      rowCount: this.#rowCount,
      freeRows: this.#freeRows,
    });
  }

  get size(): number {
    return this.#ids.size;
  }

  get(id: string): Tables[T] | undefined {
    const known = this.#knownRows.get(id);
    const object = known === undefined ? undefined : this.#rows.get(known);
    if (object?.id === id) return object;
    const row = this.#findRow(id);
    return row === undefined ? undefined : this.#rows.get(row);
  }

  /** Returns all objects, sorted by ID. */
  all(): Tables[T][] {
    return this.#take(this.#ids.valuesArray());
  }

  /** Returns the matching objects, sorted by ID. */
  find(query: Query<T>): readonly Tables[T][] {
    if (this.size === 0) return [];
    const selection = query as Query<TableName>;
    switch (selection.by) {
      case "all":
        return this.#keep("all", () => this.all(), 0);
      case "id-prefix":
        return this.#take(valuesWithPrefix(this.#ids, selection.prefix));
      case "name":
        if (this.#lastFound?.name !== selection.name) {
          const { name } = selection;
          this.#lastFound = { name, objects: this.#findByName(toNameKey(name)) };
        }
        return this.#lastFound.objects;
      case "name-prefix":
        if (this.#names === undefined) return this.#findByNamePrefix(toNameKey(selection.prefix));
        return this.#keep(`name-prefix ${selection.prefix}`, () =>
          this.#findByNamePrefix(toNameKey(selection.prefix)),
        );
      default: {
        const { index, key } = toIndexLookup(selection);
        const entries = this.#indexes.find(({ name }) => name === index)?.entries;
        if (entries !== undefined && key !== "") return this.#findByKey(entries, key);
        const keyOf = this.#schema.indexes[index] ?? this.#schema.scanned?.[index];
        if (keyOf === undefined) return [];
        return this.#keep(`${index} ${key}`, () => this.all().filter((it) => keyOf(it) === key), 0);
      }
    }
  }

  #keep(
    key: string,
    find: () => readonly Tables[T][],
    lengthMin: number = keptObjectsMin,
  ): readonly Tables[T][] {
    const known = this.#kept?.get(key);
    if (known !== undefined) return known;
    const found = find();
    if (found.length < lengthMin) return found;
    this.#kept ??= new Map();
    setNewest(this.#kept, key, found, keptResultsMax);
    return found;
  }

  /** Adds an object. Returns false and changes nothing if its ID exists. */
  add(object: Tables[T]): boolean {
    const free = this.#freeRows;
    const row = free?.row ?? this.#rowCount;
    if (!this.#ids.set(object.id, row, false)) return false;
    if (free === undefined) this.#rowCount += 1;
    else this.#freeRows = free.next;
    this.#rememberRow(object.id, row);
    this.#write(row, undefined, object);
    return true;
  }

  /** Adds the object, or replaces the one with the same ID. */
  put(object: Tables[T]): void {
    const row = this.#rowOf(object.id);
    if (row === undefined) this.add(object);
    else this.#write(row, this.#rows.get(row), object);
  }

  #write(row: number, old: Tables[T] | undefined, object: Tables[T]): void {
    const { id } = object;
    this.#rows.set(row, object);
    this.#lastFound = undefined;
    this.#kept = undefined;
    this.#rename({ id, row }, old, object);
    if (old !== undefined && this.#schema.areFiledAlike?.(old, object) === true) return;
    this.#refile({ id, row }, old, object);
  }

  delete(id: string): void {
    const row = this.#rowOf(id);
    const old = row === undefined ? undefined : this.#rows.get(row);
    if (row === undefined || old === undefined) return;
    this.#ids.delete(id);
    this.#rows.set(row, undefined);
    this.#lastFound = undefined;
    this.#kept = undefined;
    this.#freeRows = { row, next: this.#freeRows };
    this.#knownRows.delete(id);
    this.#rename({ id, row }, old, undefined);
    this.#refile({ id, row }, old, undefined);
  }

  /** Returns the ID of another object with the same name, if the table requires unique names. */
  findNameOwner(object: Tables[T]): string | undefined {
    const key = this.#schema.isNameUnique ? this.#nameKey(object) : undefined;
    if (key === undefined) return undefined;
    return this.#findByName(key).find(({ id }) => id !== object.id)?.id;
  }

  #rowOf(id: string): number | undefined {
    const known = this.#knownRows.get(id);
    return known !== undefined && this.#rows.get(known)?.id === id ? known : this.#findRow(id);
  }

  #findRow(id: string): number | undefined {
    const row = this.#ids.get(id);
    if (row !== undefined) this.#rememberRow(id, row);
    return row;
  }

  /**
   * Clears the cache when it grows too large, since entries for uncommitted objects or other clones are not removed
   * individually.
   */
  #rememberRow(id: string, row: number): void {
    if (this.#knownRows.size > 2 * this.size + knownRowsSpare) this.#knownRows.clear();
    this.#knownRows.set(id, row);
  }

  #take(rows: readonly number[]): Tables[T][] {
    const found: Tables[T][] = [];
    for (const row of rows) {
      const object = this.#rows.get(row);
      if (object !== undefined) found.push(object);
    }
    return found;
  }

  #findByName(key: string): Tables[T][] {
    if (this.#names !== undefined) return this.#findByKey(this.#names, key);
    return this.all().filter((object) => this.#nameKey(object) === key);
  }

  #findByNamePrefix(prefix: string): Tables[T][] {
    if (this.#names === undefined) {
      return this.all().filter((object) => this.#nameKey(object)?.startsWith(prefix));
    }
    return this.#take(valuesWithPrefix(this.#names, prefix)).sort((left, right) =>
      compareText(left.id, right.id),
    );
  }

  /** Returns the objects indexed under exactly this key, sorted by ID. */
  #findByKey(index: Index, key: string): Tables[T][] {
    const found: Tables[T][] = [];
    index.forRange(`${key}\0`, `${key}\x01`, false, (entry, row) => {
      const object = this.#rows.get(row);
      // Keys that contain a NUL can also fall in this range, but their entries are longer.
      if (object !== undefined && entry.length === key.length + 1 + object.id.length) {
        found.push(object);
      }
    });
    return found;
  }

  #nameKey(object: Tables[T] | undefined): string | undefined {
    return object && toOptionalKey(this.#schema.name(object));
  }

  #rename(place: Place, old: Tables[T] | undefined, object: Tables[T] | undefined): void {
    if (this.#names === undefined) return;
    this.#reindex(this.#names, place, this.#nameKey(old), this.#nameKey(object));
  }

  #refile(place: Place, old: Tables[T] | undefined, object: Tables[T] | undefined): void {
    for (const { keyOf, entries } of this.#indexes) {
      const oldKey = (old && keyOf(old)) || undefined;
      this.#reindex(entries, place, oldKey, (object && keyOf(object)) || undefined);
    }
  }

  #reindex(
    index: Index,
    { id, row }: Place,
    oldKey: string | undefined,
    key: string | undefined,
  ): void {
    if (oldKey === key) return;
    if (oldKey !== undefined) index.delete(`${oldKey}\0${id}`);
    if (key !== undefined) index.set(`${key}\0${id}`, row);
  }
}

function toOptionalKey(name: string | undefined): string | undefined {
  return name === undefined ? undefined : toNameKey(name);
}

/** Builds an index for objects whose row numbers equal their positions in the list. */
function loadIndex<Stored extends { readonly id: string }>(
  objects: readonly Stored[],
  keyOf: (object: Stored) => string | undefined,
): Index {
  return loadOrderedMap(
    objects.map((object) => {
      const key = keyOf(object);
      return key === undefined ? undefined : `${key}\0${object.id}`;
    }),
  );
}
