// Parses labels and settings, given as a mapping, a list of NAME=VALUE, or a comma-separated string.
import type { Place, Tree } from "@swarmkit/spec/compose";
import { readValue, refuseValue, type ValueContext } from "./read-value.ts";

export interface Pair {
  readonly place: Place;
  /** Empty for an empty list. */
  readonly values: readonly string[];
}

export type Pairs = ReadonlyMap<string, Pair>;

/** In our own format, the trees are merged. In Ansible's, the last one replaces the others. */
export function readPairs(trees: readonly Tree[], context: ValueContext): Pairs {
  if (context.isOwn) return new Map(trees.flatMap((tree) => [...readTree(tree, context)]));
  const last = trees.at(-1);
  if (last === undefined) return new Map();
  const pairs = readTree(last, context);
  for (const tree of trees.slice(0, -1)) {
    const lost = namesOf(tree).filter((name) => !pairs.has(name));
    if (lost.length === 0) continue;
    context.problems.warn(last.place, {
      what: `${context.name} overrides the value from ${tree.place.file}:${tree.place.line}`,
      why: `Ansible does not merge variables, so ${lost.join(", ")} will not be set`,
      remedy: "repeat the entries that you want to keep",
    });
  }
  return pairs;
}

/** Does not validate, because an overridden value may be anything. */
function namesOf(tree: Tree): readonly string[] {
  if (tree.kind === "mapping") return [...tree.entries.keys()];
  const items =
    tree.kind === "list" ? tree.items.map((item) => (item.kind === "text" ? item.text : "")) : [];
  const texts = tree.kind === "text" ? tree.text.split(",") : items;
  return texts.map((text) => splitPair(text)[0]).filter((name) => namePattern.test(name));
}

const namePattern = /^[^\s\p{C}{}[\]"'=]+$/u;

function readTree(tree: Tree, context: ValueContext): Pairs {
  const pairs = new Map<string, Pair>();
  const add = (name: string, place: Place, values: readonly string[]): void => {
    if (namePattern.test(name)) {
      pairs.set(name, { place, values: [...(pairs.get(name)?.values ?? []), ...values] });
    } else {
      const why = "a name is empty, or contains a space, quote, bracket or =";
      const remedy = `use a mapping; in an INI file, use "NAME=VALUE,NAME=VALUE" or "{'NAME': 'VALUE'}"`;
      refuseValue({ place }, context, { why, remedy });
    }
  };
  if (tree.kind === "mapping") {
    for (const [name, { place, value }] of tree.entries) {
      const inner = { ...context, name: `${context.name}.${name}` };
      const items = value.kind === "list" ? value.items : [value];
      const values = items.flatMap((item) => readValue(item, inner) ?? []);
      // A value that was already rejected is not also reported as missing.
      if (values.length === items.length) add(name, place, values);
    }
    return pairs;
  }
  for (const item of tree.kind === "list" ? tree.items : [tree]) {
    const text = readValue(item, { ...context, takesBooleans: false }) ?? "";
    for (const part of tree.kind === "list" ? [text] : text.split(",")) {
      // As on the command line, a boolean setting can be given by its name alone.
      const [name, value = context.takesBooleans === true ? "true" : ""] = splitPair(part);
      if (part.trim() !== "") add(name, item.place, [value]);
    }
  }
  return pairs;
}

function splitPair(text: string): readonly [name: string, value?: string] {
  const equals = text.indexOf("=");
  if (equals === -1) return [text.trim()];
  return [text.slice(0, equals).trim(), text.slice(equals + 1).trim()];
}
