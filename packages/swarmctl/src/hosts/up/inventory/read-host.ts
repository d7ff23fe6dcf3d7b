// Builds a host's desired state from its inventory variables.
import { findLeadingZero, parseAddress } from "@swarmkit/spec";
import type { Problems } from "@swarmkit/spec/compose";
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";
import { parseSshTarget, parseSshUrl, type SshTarget } from "../../../client/ssh/target.ts";
import type { DesiredHost, Role, Settings } from "../desired-host.ts";
import { findSettingFault } from "../settings-file.ts";
import { collectVariables, type Key, type Variable } from "./host-variables.ts";
import type { NamedHost } from "./precedence.ts";
import { readPairs } from "./read-pairs.ts";
import { readValue, refuseValue, type ValueContext } from "./read-value.ts";

/** Groups that assign a role to their hosts. A host in both a manager and a worker group is a manager. */
const managerGroups = ["manager", "managers", "swarm_managers"];
const workerGroups = ["worker", "workers", "swarm_workers"];

/** Returns undefined if the host has no valid ssh target. Invalid variables are reported to `problems`. */
export function readHost(
  named: NamedHost,
  { isOwn }: { readonly isOwn: boolean },
  problems: Problems,
): DesiredHost | undefined {
  const reader = new VariableReader(collectVariables(named, isOwn, problems), isOwn, problems);
  reader.read("connection", parseConnection);
  const target = readTarget(named, reader, problems);
  const role = reader.read("role", parseRole) ?? roleOfGroups(named.groups);
  const zone = reader.read("zone", accept);
  const address = reader.read("address", parseNodeAddress);
  const labels = reader.readLabels(zone);
  const settings = reader.readSettings();
  if (target === undefined) return undefined;
  return {
    name: named.name,
    target,
    ...(role !== undefined && { role }),
    ...(zone !== undefined && { zone }),
    ...(address !== undefined && { address }),
    labels,
    settings,
  };
}

class VariableReader {
  readonly find: (key: Key) => Variable;
  readonly #context: Omit<ValueContext, "name">;

  constructor(find: (key: Key) => Variable, isOwn: boolean, problems: Problems) {
    this.find = find;
    this.#context = { isOwn, problems };
  }

  /** Returns undefined if the variable is unset, empty or invalid. */
  read<T>(key: Key, parse: (text: string) => Parsed<T>): T | undefined {
    const { name, trees } = this.find(key);
    const tree = trees.at(-1);
    if (tree === undefined) return undefined;
    const context = { ...this.#context, name };
    const text = readValue(tree, context);
    if (text === undefined || text === "") return undefined;
    const parsed = parse(text);
    return parsed.ok ? parsed.value : refuseValue(tree, context, parsed);
  }

  readLabels(zone: string | undefined): ReadonlyMap<string, string> {
    const { name, trees } = this.find("labels");
    const labels = new Map<string, string>();
    for (const [label, pair] of readPairs(trees, { ...this.#context, name })) {
      const [value = ""] = pair.values;
      const context = { ...this.#context, name: `${name}.${label}` };
      if (pair.values.length !== 1) {
        const why = pair.values.length === 0 ? "it has no value" : "it has several values";
        refuseValue(pair, context, { why, remedy: "give each label one value" });
      } else if (label === "zone" && zone !== undefined && zone !== value) {
        const why = `${this.find("zone").name} sets the same label`;
        const what = `${context.name} is ignored`;
        context.problems.warn(pair.place, { what, why, remedy: "remove one of the two" });
      }
      labels.set(label, value);
    }
    return labels;
  }

  readSettings(): Settings {
    const { name, trees } = this.find("settings");
    const context = { ...this.#context, name, takesBooleans: true };
    const settings = new Map<string, readonly string[]>();
    for (const [setting, pair] of readPairs(trees, context)) {
      const why = pair.values.map((value) => findSettingFault(setting, value)).find(Boolean);
      const remedy = "use a swarmd flag name without the leading dashes, such as executor: process";
      if (why !== undefined) refuseValue(pair, context, { why, remedy });
      settings.set(setting, pair.values);
    }
    return settings;
  }
}

function readTarget(
  { name, place }: NamedHost,
  reader: VariableReader,
  problems: Problems,
): SshTarget | undefined {
  const user = reader.read("user", parseUser);
  const port = reader.read("port", parsePort);
  const errors = problems.count("error");
  const given = reader.read("host", parseHostWord);
  if (problems.count("error") > errors) return undefined;
  const target = given === undefined ? parseHostWord(name) : accept(given);
  if (!target.ok) {
    const remedy = `use a hostname or IP address, or set ${reader.find("host").name}`;
    problems.refuse(place, { what: `host ${name} cannot be reached`, why: target.why, remedy });
    return undefined;
  }
  return {
    ...target.value,
    ...(user !== undefined && { user }),
    ...(port !== undefined && { port }),
  };
}

/** Parses a host argument: `[USER@]HOST[:PORT]` or `ssh://...`. */
export function parseHostWord(word: string): Parsed<SshTarget> {
  if (/^ssh:/i.test(word)) {
    const url = parseSshUrl(word);
    if (!url.ok) return url;
    const { path, ...target } = url.value;
    if (path !== "") return refuse("it contains a path", "use ssh://[USER@]HOST[:PORT]");
    return accept(target);
  }
  const at = word.lastIndexOf("@");
  const rest = word.slice(at + 1);
  // An IPv6 address without brackets has no port.
  const isAddress = /^[^[].*:.*:/.test(rest);
  const [, host = rest, port = ""] = isAddress ? [] : (/^(.*):(\d+)$/.exec(rest) ?? []);
  return parseSshTarget(word.slice(0, Math.max(at, 0)), host, port);
}

function parseUser(text: string): Parsed<string> {
  const target = parseSshTarget(text, "host", "");
  return target.ok ? accept(text) : refuse(target.why, "use a login name");
}

function parsePort(text: string): Parsed<number> {
  const target = parseSshTarget("", "host", text);
  return target.ok ? accept(Number(text)) : refuse(target.why, "use a number from 1 to 65535");
}

function parseConnection(text: string): Parsed<string> {
  if (/^(?:ansible\.(?:builtin|legacy)\.)?(?:ssh|smart|paramiko(?:_ssh)?)$/.test(text))
    return accept(text);
  const remedy = "remove the variable, or use an inventory without this host";
  return refuse(`it is "${text}", but only ssh connections are supported`, remedy);
}

function parseRole(text: string): Parsed<Role> {
  if (text === "manager" || text === "worker") return accept(text);
  return refuse(`"${text}" is not a valid role`, "use manager or worker");
}

function roleOfGroups(groups: readonly string[]): Role | undefined {
  if (groups.some((group) => managerGroups.includes(group))) return "manager";
  return groups.some((group) => workerGroups.includes(group)) ? "worker" : undefined;
}

/** Parses an IP address or hostname without a port. */
function parseNodeAddress(text: string): Parsed<string> {
  const remedy = "use only the IP address or hostname, such as 10.0.0.5";
  const bare = text.replace(/^\[(.*:.*)\]$/, "$1");
  const leadingZero = findLeadingZero(bare);
  if (leadingZero !== undefined) return refuse(leadingZero, remedy);
  if (/^(?:0\.0\.0\.0|[0:]*::[0:]*)$/.test(bare)) {
    return refuse(`other hosts cannot connect to ${bare}`, remedy);
  }
  const isAddress = parseAddress(bare.replace(/(?<=:.*)%[\w.-]+$/, "")) !== undefined;
  const isName = /^\w[\w.-]*$/.test(bare) && !/^[\d.]+$/.test(bare);
  if (isAddress || isName) return accept(bare);
  if (/^(?:[^:]+|\[.*\]):\d+$/.test(text)) {
    return refuse("it has a port", "remove the port: every node listens on 4242");
  }
  return refuse(`"${text}" is not an IP address or hostname`, remedy);
}
