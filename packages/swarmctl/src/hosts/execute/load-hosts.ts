// Loads the hosts that a command applies to, from its arguments or from an inventory.

import { CliError, usageError } from "../../base/errors.ts";
import { decodeLeniently, notText } from "../../base/parse/decode-text.ts";
import { parseName } from "../../base/parse/text.ts";
import { describeTarget } from "../../client/ssh/target.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";
import { reportProblems } from "../../stack/check/report-problems.ts";
import { type DesiredHost, isLocal } from "../up/desired-host.ts";
import { loadVariableFiles } from "../up/inventory/load-variable-files.ts";
import { parseHostWord } from "../up/inventory/read-host.ts";
import { readInventory } from "../up/inventory/read-inventory.ts";

export interface InventoryFlag {
  readonly inventory: string;
  readonly local: boolean;
}

export const inventoryFlag: FlagRecords<InventoryFlag> = {
  local: { kind: "switch", summary: "include this host, without SSH" },
  inventory: {
    kind: "value",
    short: "i",
    placeholder: "file",
    summary: "read hosts from a YAML or Ansible inventory; - for standard input",
    parse: parseName,
  },
};

/** Throws CliError if there are no hosts, or if the input is invalid. */
export async function loadHosts(
  context: CommandContext,
  words: readonly string[],
  { inventory, local = false }: FlagValues<InventoryFlag>,
): Promise<readonly DesiredHost[]> {
  if (inventory === undefined ? words.length === 0 && !local : words.length > 0) {
    const why =
      words.length === 0
        ? "no host or inventory was specified"
        : "both hosts and an inventory were specified";
    throw usageError(
      "cannot select hosts",
      why,
      "either list hosts or use --inventory; for this host, use --local",
    );
  }
  const listed =
    inventory === undefined ? readWords(words) : await loadInventory(context, inventory);
  const { authenticate, findAddress, name } = await context.hosts.findLocal();
  const hosts: DesiredHost[] = [];
  for (const host of listed) {
    const localAddress = await findAddress(host.target);
    hosts.push(localAddress ? { ...host, target: { ...host.target, localAddress } } : host);
  }
  if (local && !hosts.some(isLocal)) {
    const target = { host: name, localAddress: "" };
    hosts.unshift({ name, target, labels: new Map(), settings: new Map() });
  }
  if (hosts.some(isLocal)) authenticate();
  return hosts;
}

/** The plan identifies hosts by name, so those behind one address are named with their ports. */
function readWords(words: readonly string[]): readonly DesiredHost[] {
  const targets = words.map((word) => {
    const target = parseHostWord(word);
    if (!target.ok) throw usageError(`invalid host "${word}"`, target.why, target.remedy);
    return target.value;
  });
  const byHost = Map.groupBy(targets, ({ host }) => host);
  return targets.map((target) => {
    const name = byHost.get(target.host)?.length === 1 ? target.host : describeTarget(target);
    return { name, target, labels: new Map(), settings: new Map() };
  });
}

async function loadInventory(
  context: CommandContext,
  path: string,
): Promise<readonly DesiredHost[]> {
  const found =
    path === "-"
      ? { ok: true as const, bytes: await context.readInput("-", "inventory") }
      : await context.findFile(path, "inventory");
  const text = found.ok ? decodeLeniently(found.bytes) : undefined;
  if (text === undefined) {
    const reason = found.ok
      ? notText
      : { why: found.why, remedy: found.remedy ?? "specify an inventory file" };
    throw new CliError("failed", { what: `cannot read ${path}`, ...reason });
  }
  const compose = await import("../../stack/load/compose.ts");
  const problems = new compose.Problems();
  const beside = path === "-" ? {} : await loadVariableFiles(context, path);
  const budget = new compose.Budget();
  const hosts = readInventory({ name: path, text, beside }, problems, (file) =>
    compose.readYaml(file, problems, budget),
  );
  reportProblems(context, problems);
  return hosts;
}
