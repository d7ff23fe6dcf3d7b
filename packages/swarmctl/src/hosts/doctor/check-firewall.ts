// Finds the ports that a host's firewall blocks, and the commands that open them to those who need them.

import type { Node } from "@swarmkit/proto/types";
import { formatShellLine } from "@swarmkit/spec/parse";
import { containerSubnet } from "../../base/container-subnet.ts";
import { hasRuleFor, isOpen } from "../facts/firewall/rules.ts";
import type { HostFacts } from "../facts/host-facts.ts";
import type { Finding } from "./finding.ts";
import { asRoot } from "./host-commands.ts";

export interface FirewallNeeds {
  readonly isManager: boolean;
  /** The addresses of the other nodes. Undefined if they are unknown. */
  readonly peers: readonly string[] | undefined;
  readonly settings: ReadonlyMap<string, readonly string[]> | undefined;
}

const listeners = { "listen-dns": ["udp", "tcp"], "listen-users": ["tcp"] };
const privateAddress = /^(10|192\.168|172\.(1[6-9]|2\d|3[01]))\./;

export function checkFirewall(facts: HostFacts, needs: FirewallNeeds): readonly Finding[] {
  if (facts.firewall === undefined) return [];
  const { closedPorts, program, ruleSets } = facts.firewall;
  const { isManager, peers, settings } = needs;
  const findings: Finding[] = [];
  const report = (ports: readonly string[], sources: readonly string[], why: string): void => {
    if (ports.length === 0 || sources.length === 0) return;
    const what = `${program} blocks ${ports.join(" and ")}`;
    const remedy = openPorts(facts, ports, sources);
    findings.push({ subject: "ports", weight: "limits", what, why, remedy });
  };
  report(
    closedPorts.filter((port) => isManager || port !== "4242/tcp"),
    peers ?? ["NODE_IP"],
    `other nodes cannot reach this one${peers ? "" : "; run the fix with each node's address as NODE_IP"}`,
  );
  for (const [name, protocols] of isManager ? Object.entries(listeners) : []) {
    const [, host = "", number] = /^(.*):(\d+)$/.exec(settings?.get(name)?.[0] ?? "") ?? [];
    if (number === undefined || /^(127\.|\[::1\]|localhost)/.test(host)) continue;
    const ports = protocols.map((protocol) => `${number}/${protocol}`);
    const own = facts.addresses?.find(({ address }) => address === host) ?? facts.addresses?.[0];
    // A public subnet holds other tenants, not the user's clients.
    const subnet = privateAddress.test(own?.address ?? "") ? own?.cidr : undefined;
    report(
      ports.filter((port) => ruleSets?.every((set) => !isOpen(set, port))),
      [subnet ?? "CLIENT_SUBNET", ...(name === "listen-users" ? [containerSubnet] : [])],
      `clients cannot reach the port of ${name}`,
    );
  }
  return [...findings, ...checkGatewayPorts(facts)];
}

/** A port that the administrator has a rule for is as they want it. */
function checkGatewayPorts(facts: HostFacts): readonly Finding[] {
  const { program, ruleSets = [] } = facts.firewall ?? {};
  const closed = (facts.gatewayPorts ?? []).filter((port) =>
    ruleSets.every((set) => !hasRuleFor(set, `${port}/tcp`) && !set.allowsByDefault),
  );
  if (program !== "ufw" || ruleSets.length === 0 || closed.length === 0) return [];
  const ports = `${closed.join()}/tcp`;
  const why = "IPv6 clients and this host's containers cannot reach the gateway";
  const remedy = asRoot(facts, `ufw allow ${ports}`);
  return [{ subject: "ports", weight: "note", what: `ufw blocks ${ports}`, why, remedy }];
}

/** swarmd's own iptables rules for the floating IP override ufw, but not firewalld. */
export function checkVrrp(facts: HostFacts): readonly Finding[] {
  const { program, ruleSets = [], zone } = facts.firewall ?? {};
  const allows = (...names: readonly string[]): boolean =>
    ruleSets.some((set) => names.some((name) => isOpen(set, name)));
  const vrrp = allows("/vrrp", "/112") ? [] : ["--add-protocol=vrrp"];
  const missing = [...vrrp, ...(allows("791/udp") ? [] : ["--add-port=791/udp"])];
  if (program !== "firewalld" || missing.length === 0) return [];
  const permanent = `firewall-cmd --permanent${zone ? ` --zone=${zone}` : ""}`;
  const remedy = [...missing.map((flag) => `${permanent} ${flag}`), "firewall-cmd --reload"]
    .map((command) => asRoot(facts, command))
    .join(" && ");
  const [what, why] =
    vrrp.length > 0
      ? [
          "firewalld blocks VRRP",
          "this host claims the floating IP even while another node holds it",
        ]
      : [
          "firewalld blocks the floating IP's heartbeats",
          "a cut between two hosts can give the address two holders",
        ];
  return [{ subject: "ports", weight: vrrp.length > 0 ? "limits" : "note", what, why, remedy }];
}

/** Returns a command that opens ports such as `4242/tcp`, only to `sources`. */
export function openPorts(
  facts: HostFacts,
  ports: readonly string[],
  sources: readonly string[],
): string {
  const { program, zone } = facts.firewall ?? {};
  // A rule of firewalld names one address family.
  const families = [...Map.groupBy(sources, (source) => source.includes(":")).values()];
  if (program !== "ufw" && families.length > 1)
    return families.map((family) => openPorts(facts, ports, family)).join(" && ");
  const list = formatShellLine(sources);
  const source = sources.length === 1 ? list : "$ip";
  const rules = ports.map((port) => {
    const [number, protocol] = port.split("/");
    if (program === "ufw")
      return `ufw allow from ${source} to any port ${number} proto ${protocol}`;
    const rule = `rule family=${list.includes(":") ? "ipv6" : "ipv4"} source address=${source} port port=${number} protocol=${protocol} accept`;
    return `firewall-cmd --permanent${zone ? ` --zone=${zone}` : ""} --add-rich-rule="${rule}"`;
  });
  const line = rules.map((rule) => asRoot(facts, rule)).join(" && ");
  const all = sources.length === 1 ? line : `for ip in ${list}; do ${line}; done`;
  return program === "ufw" ? all : `${all} && ${asRoot(facts, "firewall-cmd --reload")}`;
}

/** The address at which the managers know a node. */
export function addressOf({ managerStatus, status }: Node): string {
  return managerStatus?.addr.replace(/^\[|\]?:\d+$/g, "") || status.addr;
}
