import type { Place } from "../source/place.ts";
import type { Tree } from "../source/tree.ts";
import { placeOf, withOrigin } from "./origin.ts";
import { text } from "./scalars.ts";
import { below, type Reading, refuseKind, type Shape, takeLater } from "./shape.ts";

export interface ListRules<T> {
  /** Deduplicates by key: a later item replaces an earlier one in place. If unset, duplicates are kept. */
  readonly keyOf?: (item: T) => string;
  /** Merges a later item onto an earlier one with the same key, instead of replacing it. */
  readonly mergesEqual?: boolean;
  /** Accepts a single item in place of a list. */
  readonly takesOne?: boolean;
}

/** A list in which one item can expand to several, as a port range does. */
export function listOf<T>(
  readItem: (tree: Tree, reading: Reading) => readonly T[] | undefined,
  { keyOf, takesOne = false }: ListRules<T> = {},
): Shape<readonly T[]> {
  return {
    read: (tree, reading) => {
      const isOne = takesOne && tree.kind === "text";
      if (!isOne && tree.kind !== "list") return refuseKind(tree, reading, "a list: - ITEM");
      const items = isOne ? [tree] : tree.kind === "list" ? tree.items : [];
      const placed = items.flatMap((item, index) => {
        const read = readItem(item, below(reading, index)) ?? [];
        // An item with an uninterpolated variable is not expanded.
        const values = typeof read === "string" ? [read as T] : read;
        if (values.length > 1) reading.budget.spend({ values: values.length }, item.place);
        return values.map((value) => [value, item.place] as const);
      });
      return toList(placed, keyOf);
    },
    merge: (earlier, later) => toList([...withPlaces(earlier), ...withPlaces(later)], keyOf),
  };
}

export function list<T>(shape: Shape<T>, rules: ListRules<T> = {}): Shape<readonly T[]> {
  const plain = listOf<T>((tree, reading) => {
    const value = shape.read(tree, reading);
    return value === undefined ? undefined : [value];
  }, rules);
  const items = { ...plain, fields: shape.fields };
  const { keyOf, mergesEqual } = rules;
  if (keyOf === undefined || mergesEqual !== true) return items;
  return {
    ...items,
    merge: (earlier, later) => {
      const known = new Map(earlier.map((item) => [keyOf(item), item]));
      const merged = later.map((item) => {
        const before = known.get(keyOf(item)) ?? item;
        return before === item ? item : shape.merge(before, item);
      });
      return items.merge(earlier, merged);
    },
  };
}

type Placed<T> = readonly [T, Place | undefined];

function withPlaces<T>(items: readonly T[]): readonly Placed<T>[] {
  return items.map((item, index) => [item, placeOf(items, index)]);
}

function toList<T>(placed: readonly Placed<T>[], keyOf?: (item: T) => string): readonly T[] {
  const unique: readonly Placed<T>[] =
    keyOf === undefined
      ? placed
      : [...new Map(placed.map((entry) => [findKey(entry[0], keyOf), entry])).values()];
  const places = new Map<number, Place>();
  for (const [index, [, place]] of unique.entries())
    if (place !== undefined) places.set(index, place);
  return withOrigin(
    unique.map(([item]) => item),
    { places },
  );
}

/** An item that contains an uninterpolated variable is still a string. */
function findKey<T>(item: T, keyOf: (item: T) => string): string {
  return typeof item === "string" ? item : keyOf(item);
}

/** A list of strings that keeps duplicates. */
export const texts: Shape<readonly string[]> = list(text);

/** A list of strings without duplicates. */
export const uniqueTexts: Shape<readonly string[]> = list(text, { keyOf: (item) => item });

/** Like `uniqueTexts`, but also accepts a single string. */
export const textOrTexts: Shape<readonly string[]> = list(text, {
  keyOf: (item) => item,
  takesOne: true,
});

/** For lists that a later file replaces instead of extending. */
export function replaced<T>(shape: Shape<T>): Shape<T> {
  return { ...shape, merge: takeLater };
}
