// A shape describes one part of a Compose file: which syntax is accepted, how it is normalized, and how a later file is
// merged onto an earlier one.
import type { Parsed } from "../../parse/index.ts";
import type { Problems } from "../source/problems.ts";
import type { Budget } from "../source/size.ts";
import { describeTree, type Tree } from "../source/tree.ts";

export interface Reading {
  readonly problems: Problems;
  /** Charged by shapes that expand their input, such as port ranges. */
  readonly budget: Budget;
  /** The key path being read, such as `services.web.ports`. Empty at the top level. */
  readonly path: string;
  /** The base directory for relative paths. */
  readonly folder: string;
  /** The user's home directory, for expanding `~`. */
  readonly home: string | undefined;
  /** Looks up project variables, for keys that have no value. `path` is that of their mapping. */
  readonly lookup: (name: string, path: string) => string | undefined;
  /** Set when interpolation is disabled, so any string may still contain variables. */
  readonly keepsVariables?: boolean;
}

export interface Shape<T> {
  /** Returns undefined for invalid input, after reporting a problem. */
  read(tree: Tree, reading: Reading): T | undefined;
  merge(earlier: T, later: T): T;
  /** Whether a null value is meaningful. Otherwise the key is treated as absent. */
  readonly takesNothing?: boolean;
  /** The fixed keys of the mapping, or of each item of the collection. The manual's list of keys is generated from them. */
  readonly fields?: Readonly<Record<string, Shape<unknown>>> | undefined;
  /** Whether the user chooses the keys, so that `fields` are those of each value. */
  readonly hasNames?: boolean;
  /** Why a deployment does not read the value. */
  readonly unusedReason?: string;
}

/** Marks a key that is validated and printed, but has no effect on a deployment and causes no warning. */
export function unused<T>(shape: Shape<T>, unusedReason: string): Shape<T> {
  return { ...shape, unusedReason };
}

/** Like `unused`, for some keys of a mapping whose shape is shared with a section that does use them. */
export function withUnused<T>(shape: Shape<T>, keys: readonly string[], reason: string): Shape<T> {
  const fields = Object.entries(shape.fields ?? {}).map(([key, field]) => [
    key,
    keys.includes(key) ? unused(field, reason) : field,
  ]);
  return { ...shape, fields: Object.fromEntries(fields) };
}

export function below(reading: Reading, key: string | number): Reading {
  const step = typeof key === "number" ? `[${key}]` : reading.path === "" ? key : `.${key}`;
  return { ...reading, path: reading.path + step };
}

/** A merge function in which the later value wins. */
export function takeLater<T>(_earlier: T, later: T): T {
  return later;
}

/** A scalar that is converted by a parser. */
export function scalar<T>(parse: (text: string, reading: Reading) => Parsed<T>): Shape<T> {
  return {
    merge: takeLater,
    read: (tree, reading) => {
      if (tree.kind !== "text") return refuseKind(tree, reading, "a single value");
      return take(tree, reading, parse(tree.text, reading));
    },
  };
}

/**
 * Unwraps a parser's result, or reports a problem and returns undefined. A string with an uninterpolated variable is
 * returned unchanged, because it will only be printed.
 */
export function take<T>(
  tree: Tree,
  { problems, path, keepsVariables = false }: Reading,
  parsed: Parsed<T>,
): T | undefined {
  if (parsed.ok) return parsed.value;
  const { place } = tree;
  if (keepsVariables && tree.kind === "text" && tree.text.includes("$")) return tree.text as T;
  const { why, remedy } = parsed;
  problems.refuse(place, { what: `${path} cannot be used`, why, remedy });
  return undefined;
}

export function refuseKind(tree: Tree, { problems, path }: Reading, wanted: string): undefined {
  problems.refuse(tree.place, {
    what: `${path || "the file"} cannot be used`,
    why: `it is ${describeTree(tree)}`,
    remedy: `use ${wanted}`,
  });
  return undefined;
}
