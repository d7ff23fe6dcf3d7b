import { interpolate, type Lookup } from "./interpolate.ts";
import type { Problems } from "./problems.ts";
import type { Budget } from "./size.ts";
import type { Entry, ListNode, MappingNode, TextNode, Tree } from "./tree.ts";

/** Reports a problem, and returns false, if a variable must not be used in a value. `keys` has `[]` for a list's item. */
export type Vet = (name: string, node: TextNode, keys: readonly string[]) => boolean;

interface Variables {
  readonly lookup: Lookup | undefined;
  readonly vet?: Vet;
  readonly problems: Problems;
  readonly budget: Budget;
}

/**
 * Interpolates variables in all values of the tree, but never in keys. Without `lookup`, nothing is replaced. The
 * result is charged to the budget, counting every use of an alias. Returns undefined if `vet` refuses a variable, because
 * the text that is left in its place would cause further errors.
 */
export function interpolateTree(tree: Tree, variables: Variables): Tree | undefined {
  const interpolator = new Interpolator(variables);
  const replaced = interpolator.replace(tree);
  return interpolator.hasRefused ? undefined : replaced;
}

class Interpolator {
  hasRefused = false;
  readonly #variables: Variables;
  /** The way to the current node. */
  readonly #keys: string[] = [];

  constructor(variables: Variables) {
    this.#variables = variables;
  }

  replace(tree: Tree): Tree {
    const replaced = tree.kind === "text" ? this.#replaceText(tree) : tree;
    const characters = replaced.kind === "text" ? replaced.text.length : 0;
    this.#variables.budget.spend({ values: 1, characters }, tree.place);
    if (tree.kind === "list") return this.#replaceItems(tree);
    return tree.kind === "mapping" ? this.#replaceEntries(tree) : replaced;
  }

  #replaceAt(key: string, tree: Tree): Tree {
    this.#keys.push(key);
    const replaced = this.replace(tree);
    this.#keys.pop();
    return replaced;
  }

  /** Returns the same node if nothing changed, since most of a file has no variables. */
  #replaceItems(list: ListNode): ListNode {
    const items = list.items.map((item) => this.#replaceAt("[]", item));
    return items.every((item, index) => item === list.items[index]) ? list : { ...list, items };
  }

  #replaceEntries(mapping: MappingNode): MappingNode {
    let entries: Map<string, Entry> | undefined;
    for (const [key, entry] of mapping.entries) {
      this.#variables.budget.spend({ characters: key.length }, entry.place);
      const value = this.#replaceAt(key, entry.value);
      if (value === entry.value) continue;
      entries ??= new Map(mapping.entries);
      entries.set(key, { ...entry, value });
    }
    return entries === undefined ? mapping : { ...mapping, entries };
  }

  #replaceText(node: TextNode): Tree {
    const { lookup, problems, vet } = this.#variables;
    if (lookup === undefined || !node.text.includes("$")) return node;
    let isRefused = false;
    const result = interpolate(node.text, (name) => {
      isRefused ||= vet?.(name, node, this.#keys) === false;
      return lookup(name);
    });
    this.hasRefused ||= isRefused;
    if (isRefused) return node;
    if (!result.ok) {
      const { why, remedy, variable } = result;
      problems.refuse(node.place, { what: "variable interpolation failed", why, remedy, variable });
      return node;
    }
    for (const name of result.unset) {
      problems.warn(node.place, {
        isUnsetVariable: true,
        variable: name,
        what: `variable ${name} is not set`,
        why: "it defaults to an empty string",
        remedy: `set it, give it a default as in \${${name}:-…}, or use $$${name} for a literal dollar sign`,
      });
    }
    return { ...node, text: result.text, isPlain: false };
  }
}
