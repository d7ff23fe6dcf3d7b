// Parses YAML inventories: our own format, with a top-level `hosts` key, and Ansible's, whose top-level keys are
// groups.
import type { Entry, MappingNode, Problems, Tree } from "@swarmkit/spec/compose";
import { Inventory } from "./inventory.ts";
import { exportRemedy } from "./variable-files.ts";

export function readTree(tree: Tree, problems: Problems): Inventory | undefined {
  if (tree.kind !== "mapping") {
    problems.refuse(tree.place, {
      what: "this is not an inventory",
      why: "it has no keys",
      remedy: "add hosts: and list one host per line under it, each followed by a colon",
    });
    return undefined;
  }
  const plugin = tree.entries.get("plugin");
  const dynamic = plugin?.value.kind === "text" ? plugin : tree.entries.get("_meta");
  if (dynamic !== undefined) {
    const why =
      dynamic === plugin
        ? "inventory plugins are not run"
        : "it is the JSON output of an inventory script";
    const what = "the inventory cannot be read";
    problems.refuse(dynamic.place, { what, why, remedy: exportRemedy });
    return undefined;
  }
  const inventory = new Inventory({ isOwn: tree.entries.has("hosts") }, problems);
  const reader = new TreeReader(inventory, problems);
  if (inventory.isOwn) reader.readOwn(tree);
  else for (const [name, { value }] of tree.entries) reader.readGroup(name, value);
  return inventory;
}

class TreeReader {
  readonly #inventory: Inventory;
  readonly #problems: Problems;

  constructor(inventory: Inventory, problems: Problems) {
    this.#inventory = inventory;
    this.#problems = problems;
  }

  /** Top-level keys other than `hosts` apply to all hosts. */
  readOwn({ entries }: MappingNode): void {
    for (const [key, { value }] of entries) {
      if (key === "hosts") this.#readHosts("all", value);
      else this.#inventory.setGroupVariable("all", key, value);
    }
  }

  readGroup(name: string, tree: Tree): void {
    const group = this.#inventory.addGroup(name);
    for (const [key, { value, place }] of this.#entriesOf(tree, `group ${name}`)) {
      if (key === "hosts") this.#readHosts(name, value);
      else if (key === "vars") {
        for (const [variable, entry] of this.#entriesOf(value, "vars")) {
          this.#inventory.setGroupVariable(name, variable, entry.value);
        }
      } else if (key === "children") {
        for (const [child, entry] of this.#namesOf(value, "children")) {
          group.children.set(child, entry.place);
          this.readGroup(child, entry.value);
        }
      } else {
        this.#problems.refuse(place, {
          what: `"${key}" is not a valid key in group ${name}`,
          why: "a group has only hosts, vars and children",
          remedy: "put hosts under hosts:, variables under vars:, and groups under children:",
        });
      }
    }
  }

  #readHosts(group: string, tree: Tree): void {
    const entries =
      tree.kind === "list"
        ? tree.items.flatMap((item) => this.#readListed(item))
        : this.#namesOf(tree, "hosts");
    for (const [pattern, { place, value }] of entries) {
      const own = [...this.#entriesOf(value, `host ${pattern}`)];
      const variables = new Map(own.map(([key, entry]) => [key, entry.value]));
      this.#inventory.addHosts(group, { pattern, place, variables });
    }
  }

  #readListed(item: Tree): readonly (readonly [string, Entry])[] {
    if (item.kind === "text") return [...this.#namesOf(item, "hosts")];
    this.#problems.refuse(item.place, {
      what: "invalid host",
      why: "a list may contain only names",
      remedy: "list the hosts without dashes, each as NAME: with its keys under it",
    });
    return [];
  }

  /** A single name is accepted in place of the mapping. */
  #namesOf(tree: Tree, what: string): ReadonlyMap<string, Entry> {
    if (tree.kind !== "text") return this.#entriesOf(tree, what);
    const { text, place } = tree;
    if (/\s/.test(text)) return this.#entriesOf(tree, what);
    return new Map([[text, { place, value: { kind: "nothing", place }, mark: undefined }]]);
  }

  #entriesOf(tree: Tree, what: string): ReadonlyMap<string, Entry> {
    if (tree.kind === "mapping") return tree.entries;
    if (tree.kind !== "nothing") {
      this.#problems.refuse(tree.place, {
        what: `${what} cannot be read`,
        why: "it is not a mapping",
        remedy: "add indented KEY: VALUE lines under it",
      });
    }
    return new Map();
  }
}
