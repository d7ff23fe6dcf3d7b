// Ansible's inventory model: hosts with their own variables, and groups with hosts, variables and child groups.
import type { Place, Problems, Tree } from "@swarmkit/spec/compose";
import { expandPattern, hostsMax, splitPort } from "./host-pattern.ts";

export type Variables = ReadonlyMap<string, Tree>;

export interface Group {
  readonly variables: Map<string, Tree>;
  /** The names of the child groups, each with the position where it is declared as a child. */
  readonly children: Map<string, Place>;
  /** Among groups of the same depth, the variables of the group with the higher priority win. */
  priority: number;
}

export interface Host {
  /** The position of the host's first mention. */
  readonly place: Place;
  /** The port given at that first mention. */
  readonly port: string | undefined;
  /** Collected from every line that names the host, in any group. The last line wins. */
  readonly variables: Map<string, Tree>;
  /** The groups that list the host directly. */
  readonly groups: Set<string>;
}

/** A line or key that names one host or a range of hosts. */
interface HostEntry {
  readonly pattern: string;
  readonly place: Place;
  readonly variables: Variables;
}

export const priorityName = "ansible_group_priority";

export class Inventory {
  /**
   * True for our own format, which has short variable names and treats `a:22` and `a:23` as two hosts. False for
   * Ansible's.
   */
  readonly isOwn: boolean;
  readonly groups: Map<string, Group> = new Map();
  /** In order of first mention. */
  readonly hosts: Map<string, Host> = new Map();
  readonly #problems: Problems;

  constructor({ isOwn }: { readonly isOwn: boolean }, problems: Problems) {
    this.isOwn = isOwn;
    this.#problems = problems;
    this.addGroup("all");
    this.addGroup("ungrouped");
  }

  /** Returns the existing group if there is one. */
  addGroup(name: string): Group {
    const group = this.groups.get(name) ?? {
      variables: new Map(),
      children: new Map(),
      priority: 1,
    };
    this.groups.set(name, group);
    return group;
  }

  setGroupVariable(name: string, variable: string, value: Tree): void {
    const group = this.addGroup(name);
    if (this.isOwn || variable !== priorityName) group.variables.set(variable, value);
    else if (value.kind === "text" && /^[-+]?(?:0|[1-9]\d*)$/.test(value.text)) {
      group.priority = Number(value.text);
    } else {
      this.#problems.refuse(value.place, {
        what: `${priorityName} of ${name} cannot be used`,
        why: "it is not a decimal integer",
        remedy: "use a number such as 10",
      });
    }
  }

  addHosts(group: string, entry: HostEntry): void {
    const { pattern, place, variables } = entry;
    const [word, port] = this.isOwn ? [pattern] : splitPort(pattern);
    const names = expandPattern(word);
    if (!names.ok) {
      this.#problems.refuse(place, {
        what: `"${pattern.slice(0, 100)}" is not a valid host pattern`,
        ...names,
      });
      return;
    }
    for (const name of names.value) {
      const known = this.hosts.get(name);
      if (known === undefined && this.hosts.size >= hostsMax) {
        const why = `the inventory has more than ${hostsMax} hosts`;
        this.#problems.refuse(place, { what: "too many hosts", why, remedy: "list fewer hosts" });
        return;
      }
      if (known !== undefined && port !== undefined) this.#checkPort(name, known, port, place);
      const host = known ?? newHost(place, port);
      this.hosts.set(name, host);
      host.groups.add(group);
      for (const [key, value] of variables) host.variables.set(key, value);
    }
  }

  /** Ansible ignores the port on a repeated mention of a host. */
  #checkPort(name: string, first: Host, port: string, place: Place): void {
    if (port === first.port) return;
    const { line } = first.place;
    if (first.port === undefined) {
      this.#problems.warn(place, {
        what: `port ${port} of ${name} is ignored`,
        why: `Ansible reads the port only from a host's first entry, and the entry on line ${line} has no port`,
        remedy: "set ansible_port",
      });
    } else {
      this.#problems.refuse(place, {
        what: `host ${name} has two ports`,
        why: `line ${line} gives it port ${first.port}, and Ansible treats both lines as one host`,
        remedy: "give each host its own name, with ansible_host and ansible_port",
      });
    }
  }
}

function newHost(place: Place, port: string | undefined): Host {
  const variables = new Map<string, Tree>();
  if (port !== undefined) {
    variables.set("ansible_port", { kind: "text", text: port, isPlain: false, place });
  }
  return { place, port, variables, groups: new Set() };
}
