// Finds the swarm ports that a host's firewall blocks. A cloud provider's firewall can be detected only from other
// hosts.
import type { FindLines } from "./fact-lines.ts";
import { readFirewalld } from "./firewall/firewalld.ts";
import { isOpen, type RuleSet, readInterfaces } from "./firewall/rules.ts";
import { readUfw } from "./firewall/ufw.ts";

export interface Firewall {
  readonly program: "ufw" | "firewalld";
  /** The blocked ports among those that nodes need, such as `4242/tcp`. */
  readonly closedPorts: readonly string[];
  /** The firewalld zone to open them in, unless it is the default zone. */
  readonly zone?: string | undefined;
  /** For checking the ports that depend on settings. */
  readonly ruleSets?: readonly RuleSet[];
}

const neededPorts = ["4242/tcp", "4789/udp"] as const;

/** Returns undefined if neither ufw nor firewalld restricts incoming traffic, or if this user may not query them. */
export function readFirewall(all: FindLines): Firewall | undefined {
  const interfaces = readInterfaces(all("address"));
  const ufw = interfaces.flatMap((local) => readUfw(all("ufw"), local) ?? []);
  const firewalld = interfaces.flatMap((local) => readFirewalld(all, local) ?? []);
  const found = [evaluate("ufw", ufw), evaluate("firewalld", firewalld)].filter(
    (one) => one !== undefined,
  );
  return found.find(({ closedPorts }) => closedPorts.length > 0) ?? found[0];
}

/** The address that nodes will use is unknown, so a port counts as closed only if it is closed on every address. */
function evaluate(
  program: Firewall["program"],
  ruleSets: readonly RuleSet[],
): Firewall | undefined {
  const closedPorts = neededPorts.filter((port) => !ruleSets.some((set) => isOpen(set, port)));
  const isPermissive = closedPorts.length === 0 && ruleSets.some((set) => set.allowsByDefault);
  const [first] = ruleSets;
  if (first === undefined || isPermissive) return undefined;
  return { program, closedPorts, zone: first.zone, ruleSets };
}
