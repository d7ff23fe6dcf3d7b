// How a part of a Compose file is read: a shape knows what may stand there, the one form in which the program has it,
// and what a later file does to an earlier one.
import type { Parsed } from "../../words/index.ts";
import type { Lookup } from "../source/interpolate.ts";
import type { Problems } from "../source/problems.ts";
import type { Budget } from "../source/size.ts";
import { describeTree, type Tree } from "../source/tree.ts";

export interface Reading {
  readonly problems: Problems;
  /** For shapes whose value is larger than what was written, such as a range of ports. */
  readonly budget: Budget;
  /** What is being read, as `services.web.ports`; empty for a whole file. */
  readonly path: string;
  /** Where relative paths begin. */
  readonly folder: string;
  /** What `~` stands for. */
  readonly home: string | undefined;
  /** The project's variables: for names without a value. */
  readonly lookup: Lookup;
  /** Variables stand in the texts, which may be anything then. */
  readonly keepsVariables?: boolean;
}

export interface Shape<T> {
  /** Undefined for what cannot be used; problems say why. */
  read(tree: Tree, reading: Reading): T | undefined;
  merge(earlier: T, later: T): T;
  /** A key without a value says something; elsewhere it is as if the key were not there. */
  readonly takesNothing?: boolean;
}

export function below(reading: Reading, key: string | number): Reading {
  const step = typeof key === "number" ? `[${key}]` : reading.path === "" ? key : `.${key}`;
  return { ...reading, path: reading.path + step };
}

/** For a shape of which the later value simply counts. */
export function takeLater<T>(_earlier: T, later: T): T {
  return later;
}

/** A text that a parser makes something of. */
export function scalar<T>(parse: (text: string, reading: Reading) => Parsed<T>): Shape<T> {
  return {
    merge: takeLater,
    read: (tree, reading) => {
      if (tree.kind !== "text") return refuseKind(tree, reading, "one value");
      return take(tree, reading, parse(tree.text, reading));
    },
  };
}

/**
 * What a parser has made of a value, or undefined after a problem has been noted. A text with a variable that nobody
 * has replaced stays as it is: it is only to be shown.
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
    remedy: `write ${wanted}`,
  });
  return undefined;
}
