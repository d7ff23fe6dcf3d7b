// The `group_vars` and `host_vars` directories next to an Ansible inventory.
import type { Problems, Tree } from "@swarmkit/spec/compose";
import { priorityName, type Variables } from "./inventory.ts";

export interface InventoryFile {
  /** The file name to show in messages. */
  readonly name: string;
  readonly text: string;
}

/** `readYaml` from `@swarmkit/spec/compose`, which is loaded only on demand. */
export type ReadYaml = (file: InventoryFile, problems: Problems) => readonly Tree[];

/** A file, a directory with its entries by name, or the reason why it cannot be read. */
export type FileTree =
  | InventoryFile
  | { readonly name: string; readonly entries: ReadonlyMap<string, FileTree> }
  | { readonly name: string; readonly why: string };

export const variableDirectories = ["group_vars", "host_vars"] as const;
type VariableDirectory = (typeof variableDirectories)[number];
export type VariableTrees = Partial<Record<VariableDirectory, FileTree>>;

/** In Ansible's lookup order. Ansible reads only the first file that exists. */
const extensions = ["", ".yml", ".yaml", ".json"];

export const exportRemedy =
  "export it with Ansible: ansible-inventory -i FILE --list --yaml | swarmctl up --inventory -";

/** Parses the files of groups and hosts on demand, each at most once. */
export class VariableFiles {
  readonly #trees: VariableTrees;
  readonly #problems: Problems;
  readonly #readYaml: ReadYaml;
  readonly #layers = new Map<string, readonly Variables[]>();

  constructor(trees: VariableTrees, problems: Problems, readYaml: ReadYaml) {
    this.#trees = trees;
    this.#problems = problems;
    this.#readYaml = readYaml;
  }

  /** Later layers take precedence. */
  read(directory: VariableDirectory, name: string): readonly Variables[] {
    const key = `${directory}/${name}`;
    const layers = this.#layers.get(key) ?? this.#find(this.#trees[directory], name);
    this.#layers.set(key, layers);
    return layers;
  }

  #find(directory: FileTree | undefined, name: string): readonly Variables[] {
    if (directory === undefined || "text" in directory) return [];
    if ("why" in directory) return this.#readTree(directory);
    const [first, ...others] = extensions.flatMap((it) => directory.entries.get(name + it) ?? []);
    for (const other of others) {
      this.#problems.warn(undefined, {
        what: `${other.name} is ignored`,
        why: `Ansible reads only ${first?.name}`,
        remedy: "merge the two",
      });
    }
    return first === undefined ? [] : this.#readTree(first);
  }

  #readTree(tree: FileTree): readonly Variables[] {
    if ("text" in tree) return this.#readFile(tree);
    if ("why" in tree) {
      const what = `${tree.name} cannot be read`;
      this.#problems.refuse(undefined, { what, why: tree.why, remedy: "correct or remove it" });
      return [];
    }
    return [...tree.entries]
      .filter(([name, entry]) => {
        const extension = /\.[^.]*$/.exec(name)?.[0] ?? "";
        const isWanted = "entries" in entry ? extension === "" : extensions.includes(extension);
        return isWanted && !name.startsWith(".") && !name.endsWith("~");
      })
      .sort(([left], [right]) => (left < right ? -1 : 1))
      .flatMap(([, entry]) => this.#readTree(entry));
  }

  #readFile(file: InventoryFile): readonly Variables[] {
    if (refuseVault(file, this.#problems)) return [];
    const tree = readDocument(file, this.#problems, this.#readYaml);
    if (tree === undefined) return [];
    if (tree.kind !== "mapping") {
      const what = "the variables cannot be read";
      const why = "the file is not a YAML mapping";
      this.#problems.refuse(tree.place, { what, why, remedy: "write NAME: VALUE on each line" });
      return [];
    }
    const priority = tree.entries.get(priorityName);
    if (priority !== undefined) {
      this.#problems.warn(priority.place, {
        what: `${priorityName} is ignored`,
        why: "Ansible reads it only from the inventory file",
        remedy: "move it there",
      });
    }
    return [new Map([...tree.entries].map(([name, { value }]) => [name, value]))];
  }
}

/** Reads a YAML file that must contain a single document. */
export function readDocument(
  file: InventoryFile,
  problems: Problems,
  readYaml: ReadYaml,
): Tree | undefined {
  const [first, second] = readYaml(file, problems);
  if (second !== undefined) {
    problems.refuse(second.place, {
      what: "a second YAML document cannot be used",
      why: "an inventory file may contain only one",
      remedy: "remove the --- before it, and merge the two",
    });
  }
  return first;
}

/** Rejects an encrypted file. It could set any variable, so ignoring it might connect to the wrong host. */
export function refuseVault({ name, text }: InventoryFile, problems: Problems): boolean {
  if (!text.startsWith("$ANSIBLE_VAULT")) return false;
  const why = "it is encrypted with Ansible Vault";
  const place = { file: name, line: 1, column: 1 };
  problems.refuse(place, { what: "the file cannot be read", why, remedy: exportRemedy });
  return true;
}
