// Summarizes the kernel state that overlay networks depend on, without the parts that change with time or traffic.
import { setMaxListeners } from "node:events";
import { statSync } from "node:fs";
import { tunnelInterface } from "../../../core/network/encryption.ts";
import { bridgeInterface } from "../../../core/network/kernel-network.ts";
import { meshLink } from "../../../core/network/mesh-rules.ts";
import { routeTables } from "../../../core/network/routing-rules.ts";
import type { Clock } from "../../base/clock.ts";
import { readKernelFile } from "../executor/kernel-file.ts";
import { namespacesDirectory, readChecksum } from "./kernel-tools.ts";
import { MonitoredChecksum, type MonitoredChecksumOptions } from "./monitored-checksum.ts";
import { awaitHostChange, awaitNamespaceChange } from "./rule-monitor.ts";

export interface ChecksumScope {
  readonly clock: Clock;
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

export class KernelChecksum {
  readonly #scope: ChecksumScope;
  readonly #paths: readonly string[];
  readonly #parts: readonly MonitoredChecksum[];
  readonly #closing = new AbortController();

  constructor(scope: ChecksumScope) {
    const { clock, namespaces } = scope;
    const { signal } = this.#closing;
    setMaxListeners(0, signal);
    const part = (
      script: string,
      awaitChange: MonitoredChecksumOptions["awaitChange"],
    ): MonitoredChecksum =>
      new MonitoredChecksum({ clock, signal, awaitChange, read: () => readChecksum(script) });
    this.#scope = scope;
    this.#paths = namespaces.map((name) => `${namespacesDirectory}/${name}`);
    this.#parts = [
      part(hostScript, awaitHostChange),
      ...this.#paths.map((path) =>
        part(`nsenter --net=${path} -- sh -ec '${namespaceScript}'`, () =>
          awaitNamespaceChange(path, signal),
        ),
      ),
    ];
  }

  /** Returns undefined if a namespace or its rules cannot be read. */
  async read(): Promise<string | undefined> {
    // The kernel does not announce changes of namespace names, of most sysctls, or of WireGuard's peers.
    const values = [
      ...this.#paths.map(readInode),
      ...hostSettings.map((path) => readKernelFile(`/proc/sys/net/${path}`).trim()),
    ];
    const encryption = encryptionScript(this.#scope);
    if (encryption !== "") values.push(await readChecksum(encryption));
    for (const part of this.#parts) values.push(await part.read());
    values.push(await this.#scope.firewall());
    return values.includes(undefined) ? undefined : values.join();
  }

  /** Stops the monitors, which keep their namespaces alive. */
  close(): void {
    this.#closing.abort();
  }
}

function readInode(path: string): string | undefined {
  try {
    return String(statSync(path).ino);
  } catch {
    return undefined;
  }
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

/** Omits the routes of other programs, of which a host can have millions. A table does not exist until it has had a route. */
const hostScript = showByIp(
  ["address", "rule", ...Object.values(routeTables).map((table) => `route show table ${table}`)],
  "|| :",
);
const hostSettings = ipv4SettingsOf(["all", meshLink.host.iface, tunnelInterface]);

function encryptionScript({ hasIpsec, hasTunnel }: ChecksumScope): string {
  const tunnel = [
    `wg showconf ${tunnelInterface}`,
    `ip -6 route show table ${routeTables.tunnel} || :`,
  ];
  return [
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
