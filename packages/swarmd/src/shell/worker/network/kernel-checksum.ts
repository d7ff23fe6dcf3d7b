// Summarizes the kernel state that overlay networks depend on, without the parts that change with time or traffic.
import { tunnelInterface } from "../../../core/network/encryption.ts";
import { bridgeInterface } from "../../../core/network/kernel-network.ts";
import { meshLink } from "../../../core/network/mesh-rules.ts";
import { routeTables } from "../../../core/network/routing-rules.ts";
import { namespacesDirectory, readChecksum } from "./kernel-tools.ts";

export interface ChecksumScope {
  readonly namespaces: readonly string[];
  readonly hasTunnel: boolean;
  readonly hasIpsec: boolean;
  /** `readFirewallChecksum`, or a cache of it. */
  readonly firewall: () => Promise<string | undefined>;
}

const ipv4Settings = [
  "accept_local",
  "arp_announce",
  "forwarding",
  "promote_secondaries",
  "route_localnet",
  "rp_filter",
  "send_redirects",
  "src_valid_mark",
];

/** Returns undefined if a namespace or its rules cannot be read. */
export async function readKernelChecksum(scope: ChecksumScope): Promise<string | undefined> {
  const inside = scope.namespaces.map(
    (name) => `nsenter --net=${namespacesDirectory}/${name} -- sh -ec '${namespaceScript}'`,
  );
  const rest = await readChecksum([hostScript(scope), ...inside].join("\n"));
  const firewall = await scope.firewall();
  return rest && firewall && `${rest} ${firewall}`;
}

/** Includes the rules of other programs, which can block source IP preservation, but not their set elements. */
export async function readFirewallChecksum(): Promise<string | undefined> {
  return await readChecksum(`nft --stateless --terse list ruleset
nft list table ip swarmkit-mesh || :
iptables -w -S || :`);
}

const namespaceScript = [
  showByIp(["address", "rule", "route show table all", "neigh show nud permanent"]),
  "bridge fdb show",
  "nft --stateless list ruleset",
  showSettings([
    ...ipv4SettingsOf(["all", "default", bridgeInterface, meshLink.inside.iface]),
    ...["accept_ra", "disable_ipv6", "forwarding"].map((s) => `ipv6/conf/${bridgeInterface}/${s}`),
    "bridge/bridge-nf-call-ip*",
  ]),
].join("\n");

/** Omits the routes of other programs, of which a host can have millions. */
function hostScript({ hasIpsec, hasTunnel }: ChecksumScope): string {
  const routes = Object.values(routeTables).map((table) => `route show table ${table}`);
  const tunnel = [
    `wg showconf ${tunnelInterface}`,
    `ip -6 route show table ${routeTables.tunnel} || :`,
  ];
  return [
    // A routing table does not exist until it has had a route.
    showByIp(["address", "rule", ...routes], "|| :"),
    showSettings(ipv4SettingsOf(["all", meshLink.host.iface, tunnelInterface])),
    ...(hasTunnel ? tunnel : []),
    ...(hasIpsec ? [showByIp(["xfrm policy list", "xfrm state list nokeys"])] : []),
  ].join("\n");
}

function showByIp(commands: readonly string[], onFailure = ""): string {
  return `ip -details -force -batch - << END ${onFailure}\n${commands.join("\n")}\nEND`;
}

function ipv4SettingsOf(interfaces: readonly string[]): readonly string[] {
  return interfaces.flatMap((iface) => ipv4Settings.map((name) => `ipv4/conf/${iface}/${name}`));
}

/** Uses only shell builtins. Not every namespace has every interface. */
function showSettings(paths: readonly string[]): string {
  return `cd /proc/sys/net; for path in ${paths.join(" ")}; do
  value=; read -r value < $path || :; echo $value
done`;
}
