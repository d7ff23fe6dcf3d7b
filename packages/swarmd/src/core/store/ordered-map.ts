import { compareText } from "@swarmkit/spec";
import { EmptyBTree } from "sorted-btree";
import { bulkLoad } from "sorted-btree/extended/bulkLoad.js";

/** A map sorted by the UTF-16 code units of its keys. `clone` is O(1), because tree nodes are copied on write. */
export interface OrderedMap<V> {
  readonly size: number;
  get(key: string): V | undefined;
  has(key: string): boolean;
  /** Returns whether the key is new. */
  set(key: string, value: V, overwrite?: boolean): boolean;
  delete(key: string): boolean;
  clone(): OrderedMap<V>;
  valuesArray(): V[];
  entries(firstKey?: string): IterableIterator<[string, V]>;
  /** Calls `onFound` for each key from `low` (inclusive) to `high` (exclusive). */
  forRange(
    low: string,
    high: string,
    includeHigh: false,
    onFound: (key: string, value: V) => void,
  ): number;
}

// The class is the default export of a CommonJS package, which Node, bundlers and Vitest each expose differently. Named
// exports behave the same everywhere, so the class is obtained from one.
const Tree = EmptyBTree.constructor as new (
  entries: undefined,
  compare: (left: string, right: string) => number,
) => OrderedMap<unknown>;

/** The library's default. */
const entriesPerNode = 32;

export function createOrderedMap<V>(): OrderedMap<V> {
  return new Tree(undefined, compareText) as OrderedMap<V>;
}

/**
 * Builds a map from each defined key to its index in the list. Bulk loading is much faster than inserting keys one at a
 * time.
 */
export function loadOrderedMap(keys: readonly (string | undefined)[]): OrderedMap<number> {
  const places: number[] = [];
  for (const [place, key] of keys.entries()) if (key !== undefined) places.push(place);
  const keyAt = (place: number): string => keys[place] ?? "";
  places.sort((left, right) => compareText(keyAt(left), keyAt(right)));
  return bulkLoad(places.map(keyAt), places, entriesPerNode, compareText);
}

/** Returns the values whose keys start with `prefix`, in key order. */
export function valuesWithPrefix<V>(map: OrderedMap<V>, prefix: string): V[] {
  const found: V[] = [];
  for (const [key, value] of map.entries(prefix)) {
    if (!key.startsWith(prefix)) break;
    found.push(value);
  }
  return found;
}
