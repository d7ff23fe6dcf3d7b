// Mappings with user-defined keys.
import type { Place } from "../source/place.ts";
import type { Mark, Tree } from "../source/tree.ts";
import { joinOrigins, markOf, withOrigin } from "./origin.ts";
import { textOf } from "./scalars.ts";
import { below, type Reading, refuseKind, type Shape } from "./shape.ts";

export interface DictionaryRules<T> {
  /** The pattern that keys must match. */
  readonly names?: RegExp;
  /** The value for a key that has none. If unset, such keys are ignored. */
  readonly nothing?: T;
  /** The value for each name given in list form, as in `networks: [front, back]`. */
  readonly listed?: T;
}

export function dictionary<T>(
  shape: Shape<T>,
  rules: DictionaryRules<T> = {},
): Shape<ReadonlyMap<string, T>> {
  return {
    fields: shape.fields,
    hasNames: true,
    read: (tree, reading) => {
      const { listed } = rules;
      if (tree.kind === "list" && listed !== undefined)
        return readNames(tree.items, reading, listed);
      if (tree.kind !== "mapping") return refuseKind(tree, reading, "a mapping: NAME: VALUE");
      return readEntries(tree, reading, { shape, rules });
    },
    merge: (earlier, later) =>
      mergeMaps(earlier, later, (before, after) => {
        if (after === null || before === null) return after ?? before;
        return shape.merge(before, after);
      }),
  };
}

function readEntries<T>(
  tree: Tree & { readonly kind: "mapping" },
  reading: Reading,
  { shape, rules }: { readonly shape: Shape<T>; readonly rules: DictionaryRules<T> },
): ReadonlyMap<string, T> {
  const values = new Map<string, T>();
  const places = new Map<string, Place>();
  const marks = new Map<string, Mark>();
  for (const [name, { place, value, mark }] of tree.entries) {
    if (rules.names?.test(name) === false) {
      const why = "a name may contain only letters, digits, and the characters . _ -";
      reading.problems.refuse(place, {
        what: `"${name}" is not a valid name`,
        why,
        remedy: "choose another name",
      });
      continue;
    }
    if (mark !== undefined) marks.set(name, mark);
    places.set(name, place);
    if (mark === "reset") continue;
    const read =
      value.kind === "nothing" && shape.takesNothing !== true
        ? rules.nothing
        : shape.read(value, below(reading, name));
    if (read !== undefined) values.set(name, read);
  }
  return withOrigin(values, { places, marks });
}

function readNames<T>(items: readonly Tree[], reading: Reading, value: T): ReadonlyMap<string, T> {
  const values = new Map<string, T>();
  const places = new Map<string, Place>();
  for (const [index, item] of items.entries()) {
    if (item.kind === "text") {
      values.set(item.text, value);
      places.set(item.text, item.place);
    } else refuseKind(item, below(reading, index), "a name");
  }
  return withOrigin(values, { places });
}

/**
 * A value present in both maps (from a file included twice) is not merged with itself, which would duplicate its lists.
 */
function mergeMaps<T>(
  earlier: ReadonlyMap<string, T>,
  later: ReadonlyMap<string, T>,
  merge: (before: T, after: T) => T,
): ReadonlyMap<string, T> {
  const merged = new Map<string, T>();
  for (const [name, before] of earlier) {
    const after = later.get(name);
    const mark = markOf(later, name);
    if (after === undefined) {
      if (mark !== "reset") merged.set(name, before);
    } else merged.set(name, mark === "override" || before === after ? after : merge(before, after));
  }
  for (const [name, after] of later) if (!merged.has(name)) merged.set(name, after);
  return withOrigin(merged, joinOrigins(earlier, later));
}

/** `KEY: VALUE` or a list of `KEY=VALUE`. */
export type Pairs<T = string> = ReadonlyMap<string, T>;

interface PairRules<T> {
  /** Returns the value for a key that has none. */
  readonly alone: (key: string, reading: Reading) => T;
}

function pairsOf<T>({ alone }: PairRules<T>): Shape<Pairs<T | string>> {
  return {
    read: (tree, reading) => {
      const values = new Map<string, T | string>();
      const places = new Map<string, Place>();
      const marks = new Map<string, Mark>();
      const put = (key: string, place: Place, value: string | undefined): void => {
        values.set(key, value ?? alone(key, reading));
        places.set(key, place);
      };
      if (tree.kind === "list") readPairs(tree.items, reading, put);
      else if (tree.kind === "mapping") {
        for (const [key, { place, value, mark }] of tree.entries) {
          if (mark !== undefined) marks.set(key, mark);
          if (mark === "reset") continue;
          if (value.kind === "text") put(key, place, textOf(value));
          else if (value.kind === "nothing") put(key, place, undefined);
          else refuseKind(value, below(reading, key), "a single value");
        }
      } else return refuseKind(tree, reading, "KEY: VALUE, or a list of KEY=VALUE");
      return withOrigin(values, { places, marks });
    },
    merge: (earlier, later) => mergeMaps(earlier, later, (_, after) => after),
  };
}

function readPairs(
  items: readonly Tree[],
  reading: Reading,
  put: (key: string, place: Place, value: string | undefined) => void,
): void {
  for (const [index, item] of items.entries()) {
    if (item.kind === "text") {
      const equals = item.text.indexOf("=");
      if (equals === -1) put(item.text, item.place, undefined);
      else put(item.text.slice(0, equals), item.place, item.text.slice(equals + 1));
    } else
      refuseKind(item, below(reading, index), "KEY=VALUE, or remove the dash before KEY: VALUE");
  }
}

/** A key without a value gets an empty string. */
export const pairs: Shape<Pairs> = pairsOf({ alone: () => "" });

/** A key without a value takes the project variable of the same name, or null if that is unset. */
export const variables: Shape<Pairs<string | null>> = pairsOf<string | null>({
  alone: (key, { lookup, path }) => lookup(key, path) ?? null,
});
