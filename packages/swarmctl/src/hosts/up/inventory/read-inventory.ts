// From the text of an inventory to the wanted hosts. An Ansible inventory means what it means to Ansible, or is refused.
import type { Problems } from "@swarmkit/spec/compose";
import type { WantedHost } from "../wanted-host.ts";
import type { Inventory } from "./inventory.ts";
import { listHosts } from "./precedence.ts";
import { readHost } from "./read-host.ts";
import { readIni } from "./read-ini.ts";
import { readTree } from "./read-tree.ts";
import {
  exportRemedy,
  type InventoryFile,
  type ReadYaml,
  readDocument,
  refuseVault,
  VariableFiles,
  type VariableTrees,
} from "./variable-files.ts";

/** Problems say what cannot be read. After an error some hosts may be missing. */
export function readInventory(
  file: InventoryFile & { readonly beside?: VariableTrees },
  problems: Problems,
  readYaml: ReadYaml,
): readonly WantedHost[] {
  const inventory = parse(file, problems, readYaml);
  if ((inventory?.hosts.size ?? 0) === 0 && problems.count("error") === 0) {
    problems.refuse(undefined, {
      what: `${file.name} names no hosts`,
      why: "there are none below hosts: or a [group]",
      remedy: "write one host on each line",
    });
  }
  if (inventory === undefined) return [];
  const beside = inventory.isOwn ? {} : (file.beside ?? {});
  const files = new VariableFiles(beside, problems, readYaml);
  return listHosts(inventory, files, problems).flatMap(
    (host) => readHost(host, inventory, problems) ?? [],
  );
}

function parse(file: InventoryFile, problems: Problems, readYaml: ReadYaml): Inventory | undefined {
  const { name, text } = file;
  if (refuseVault(file, problems)) return undefined;
  const isYaml = hasYaml(file);
  const isToml = /\.toml$/i.test(name);
  if (isToml || (!isYaml && text.startsWith("#!/"))) {
    const why = isToml ? "TOML is not supported" : "inventory scripts are not run";
    const place = { file: name, line: 1, column: 1 };
    problems.refuse(place, { what: "the inventory cannot be read", why, remedy: exportRemedy });
    return undefined;
  }
  if (!isYaml) return readIni(name, text, problems);
  const tree = readDocument(file, problems, readYaml);
  return tree === undefined ? undefined : readTree(tree, problems);
}

/** By its name, or else by its first line that is not a comment: only YAML has a key there. */
function hasYaml({ name, text }: InventoryFile): boolean {
  if (/\.(?:ya?ml|json)$/i.test(name)) return true;
  if (/\.ini$/i.test(name)) return false;
  const first = text.split(/[\r\n]/).find((line) => !/^\s*(?:[#;]|$)/.test(line)) ?? "";
  return /^(?:---|%YAML|\{|["'\w.-]+ *:(?:\s|$))/.test(first.trim());
}
