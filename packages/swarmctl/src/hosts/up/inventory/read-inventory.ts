// Parses an inventory into the desired hosts. An Ansible inventory is either interpreted as Ansible would, or rejected.
import type { Problems } from "@swarmkit/spec/compose";
import type { DesiredHost } from "../desired-host.ts";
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

/** Errors are reported to `problems`. After an error, some hosts may be missing from the result. */
export function readInventory(
  file: InventoryFile & { readonly beside?: VariableTrees },
  problems: Problems,
  readYaml: ReadYaml,
): readonly DesiredHost[] {
  const inventory = parse(file, problems, readYaml);
  if ((inventory?.hosts.size ?? 0) === 0 && problems.count("error") === 0) {
    problems.refuse(undefined, {
      what: `${file.name} contains no hosts`,
      why: "nothing is listed under hosts: or a [group]",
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

/** Decides by file extension, or else by the first non-comment line, which contains a key only in YAML. */
function hasYaml({ name, text }: InventoryFile): boolean {
  if (/\.(?:ya?ml|json)$/i.test(name)) return true;
  if (/\.ini$/i.test(name)) return false;
  const first = text.split(/[\r\n]/).find((line) => !/^\s*(?:[#;]|$)/.test(line)) ?? "";
  return /^(?:---|%YAML|\{|["'\w.-]+ *:(?:\s|$))/.test(first.trim());
}
