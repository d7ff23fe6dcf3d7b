// Mappings with a fixed set of keys.

import { readLabel } from "../../labels.ts";
import { suggest } from "../../parse/index.ts";
import type { Place } from "../source/place.ts";
import type { Entry, Mark, Tree } from "../source/tree.ts";
import { findExtensionProblem } from "./extensions.ts";
import { joinOrigins, keepOrigin, markOf, withOrigin } from "./origin.ts";
import { anything } from "./raw.ts";
import { below, type Reading, refuseKind, type Shape } from "./shape.ts";

export type Fields<T> = {
  readonly [Key in keyof T]-?: Shape<Exclude<T[Key], undefined>>;
};

export interface RecordRules<T> {
  /** Reads the short syntax, where a string replaces the mapping. */
  readonly short?: (tree: Tree, reading: Reading) => T | undefined;
  readonly required?: readonly (keyof T & string)[];
  /** Hints for commonly written but invalid keys, by key. */
  readonly hints?: Readonly<Record<string, string>>;
  /** Completes or validates the parsed value. */
  readonly finish?: (value: T, tree: Tree, reading: Reading) => T | undefined;
}

type AnyFields = Readonly<Record<string, Shape<unknown>>>;

/** The result has its keys in the order of `fields`, with `x-` keys last. */
export function record<T extends object>(fields: Fields<T>, rules: RecordRules<T> = {}): Shape<T> {
  const shapes = fields as unknown as AnyFields;
  return {
    fields: shapes,
    read: (tree, reading) => {
      if (tree.kind === "text" && rules.short !== undefined) return rules.short(tree, reading);
      if (tree.kind !== "mapping") return refuseKind(tree, reading, "a mapping: KEY: VALUE");
      const value = readFields(tree.entries, shapes, { reading, rules }) as T;
      const missing = rules.required?.find((key) => value[key] === undefined);
      if (missing !== undefined) {
        const entry = tree.entries.get(missing);
        // An invalid value has been reported by its own shape.
        const isGiven =
          entry !== undefined && entry.mark !== "reset" && entry.value.kind !== "nothing";
        return isGiven ? undefined : refuseMissing(tree.place, reading, missing);
      }
      const finished = rules.finish === undefined ? value : rules.finish(value, tree, reading);
      return finished === undefined ? undefined : keepOrigin(value, finished);
    },
    merge: (earlier, later) => mergeFields(earlier, later, shapes) as T,
  };
}

interface Within {
  readonly reading: Reading;
  readonly rules: { readonly hints?: Readonly<Record<string, string>> };
}

function readFields(
  entries: ReadonlyMap<string, Entry>,
  shapes: AnyFields,
  { reading, rules }: Within,
): object {
  const values: [string, unknown][] = [];
  const places = new Map<string, Place>();
  const marks = new Map<string, Mark>();
  for (const key of orderKeys(entries.keys(), shapes)) {
    const entry = entries.get(key);
    if (entry === undefined) continue;
    const shape = shapeOf(shapes, key);
    if (shape === undefined) {
      refuseKey(key, entry.place, { reading, shapes, hint: readLabel(rules.hints, key) });
      continue;
    }
    const problem = Object.hasOwn(shapes, key)
      ? undefined
      : findExtensionProblem(key, reading.path, shapes);
    if (problem !== undefined) reading.problems.refuse(entry.place, problem);
    if (entry.mark !== undefined) marks.set(key, entry.mark);
    if (entry.mark === "reset") continue;
    if (entry.value.kind === "nothing" && shape.takesNothing !== true) continue;
    const value = shape.read(entry.value, below(reading, key));
    if (value === undefined) continue;
    values.push([key, value]);
    places.set(key, entry.place);
  }
  return withOrigin(Object.fromEntries(values), { places, marks });
}

function shapeOf(shapes: AnyFields, key: string): Shape<unknown> | undefined {
  if (Object.hasOwn(shapes, key)) return shapes[key];
  return key.startsWith("x-") ? anything : undefined;
}

/** Sorts known keys first, in their declared order, followed by the others. */
function orderKeys(keys: Iterable<string>, shapes: AnyFields): readonly string[] {
  const places = placesOf(shapes);
  const placeOfKey = (key: string): number => places.get(key) ?? places.size;
  return [...new Set(keys)].sort(
    (left, right) => placeOfKey(left) - placeOfKey(right) || (left < right ? -1 : 1),
  );
}

const knownPlaces = new WeakMap<AnyFields, ReadonlyMap<string, number>>();

function placesOf(shapes: AnyFields): ReadonlyMap<string, number> {
  const known = knownPlaces.get(shapes);
  if (known !== undefined) return known;
  const places = new Map(Object.keys(shapes).map((key, index) => [key, index]));
  knownPlaces.set(shapes, places);
  return places;
}

function mergeFields(earlier: object, later: object, shapes: AnyFields): object {
  const [before, after] = [new Map(Object.entries(earlier)), new Map(Object.entries(later))];
  const values: [string, unknown][] = [];
  for (const key of orderKeys([...before.keys(), ...after.keys()], shapes)) {
    const mark = markOf(later, key);
    if (!after.has(key)) {
      if (mark !== "reset") values.push([key, before.get(key)]);
    } else if (!before.has(key) || mark === "override" || before.get(key) === after.get(key)) {
      values.push([key, after.get(key)]);
    } else {
      values.push([key, shapeOf(shapes, key)?.merge(before.get(key), after.get(key))]);
    }
  }
  return withOrigin(Object.fromEntries(values), joinOrigins(earlier, later));
}

function refuseKey(
  key: string,
  place: Place,
  known: {
    readonly reading: Reading;
    readonly shapes: AnyFields;
    readonly hint?: string | undefined;
  },
): void {
  const { reading, shapes, hint } = known;
  const near = suggest(key, Object.keys(shapes));
  const where = reading.path === "" ? "a Compose file" : reading.path;
  reading.problems.refuse(place, {
    what: `"${key}" cannot be used`,
    why: `${where} has no such key`,
    remedy: hint ?? (near === undefined ? "remove it" : `did you mean "${near}"?`),
  });
}

function refuseMissing(place: Place, { problems, path }: Reading, key: string): undefined {
  const why = `"${key}" is missing`;
  problems.refuse(place, { what: `${path} cannot be used`, why, remedy: `add "${key}"` });
  return undefined;
}
