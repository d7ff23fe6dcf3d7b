// Ports that a host's firewall closes, as far as its own program tells it. What a provider closes only other hosts can see.
import type { FindLines } from "./fact-lines.ts";
import { readFirewalld } from "./firewall/firewalld.ts";
import { isOpen, type RuleSet, readInterfaces } from "./firewall/rules.ts";
import { readUfw } from "./firewall/ufw.ts";

export interface Firewall {
  readonly program: "ufw" | "firewalld";
  /** Of those that nodes reach each other by, as `4242/tcp`. */
  readonly closedPorts: readonly string[];
  /** The firewalld zone to open them in, unless it is the default zone. */
  readonly zone?: string | undefined;
}

const neededPorts = ["4242/tcp", "4789/udp"] as const;

/** Undefined where neither restricts incoming traffic, or this user may not ask it. */
export function readFirewall(all: FindLines): Firewall | undefined {
  const interfaces = readInterfaces(all("address"));
  const ufw = interfaces.flatMap((local) => readUfw(all("ufw"), local) ?? []);
  const firewalld = interfaces.flatMap((local) => readFirewalld(all, local) ?? []);
  const found = [judge("ufw", ufw), judge("firewalld", firewalld)].filter(
    (one) => one !== undefined,
  );
  return found.find(({ closedPorts }) => closedPorts.length > 0) ?? found[0];
}

/** Which address the nodes use is not known, so a port counts as closed only if it is closed on all. */
function judge(program: Firewall["program"], ruleSets: readonly RuleSet[]): Firewall | undefined {
  const closedPorts = neededPorts.filter((port) => !ruleSets.some((set) => isOpen(set, port)));
  const isPermissive = closedPorts.length === 0 && ruleSets.some((set) => set.allowsByDefault);
  const [first] = ruleSets;
  if (first === undefined || isPermissive) return undefined;
  return { program, closedPorts, zone: first.zone };
}
