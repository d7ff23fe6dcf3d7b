// Summarizes the kernel state that overlay networks depend on, without the parts that change with time or traffic.
import { statSync } from "node:fs";
import type { Millis } from "../../../core/lib/time.ts";
import { tunnelInterface } from "../../../core/network/encryption.ts";
import { bridgeInterface } from "../../../core/network/kernel-network.ts";
import { meshLink } from "../../../core/network/mesh-rules.ts";
import { routeTables } from "../../../core/network/routing-rules.ts";
import type { Clock } from "../../base/clock.ts";
import { openInNamespace } from "../../base/native/bindings.ts";
import { RevisionCache } from "../../base/revision-cache.ts";
import { readKernelFile } from "../executor/kernel-file.ts";
import { KernelMonitor, type Topic } from "./kernel-monitor.ts";
import { namespacePath, readChecksum } from "./kernel-tools.ts";

/** Bounds the life of a change that the kernel does not announce. */
const reuseMsMax: Millis = 600_000;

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

const hostTopics: readonly Topic[] = ["addresses", "links", "routes", "routingRules"];
const namespaceTopics: readonly Topic[] = [...hostTopics, "neighbors", "nftables", "settings"];

/** The checksum of one namespace, which is reused while its monitor is silent, so that an idle node runs no programs. */
interface Part {
  readonly monitor: KernelMonitor;
  readonly cache: RevisionCache<string | undefined>;
  readonly read: () => Promise<string | undefined>;
}

export class KernelChecksum {
  readonly #scope: ChecksumScope;
  readonly #paths: readonly string[];
  readonly #parts: readonly Part[];
  readonly #createdAt: Millis;

  constructor(scope: ChecksumScope) {
    this.#scope = scope;
    this.#createdAt = scope.clock.now();
    this.#paths = scope.namespaces.map(namespacePath);
    this.#parts = [
      { monitor: new KernelMonitor(hostTopics), read: () => readChecksum(hostScript) },
      ...this.#paths.map((path) => ({
        monitor: new KernelMonitor(namespaceTopics, path),
        read: () => readNamespace(path),
      })),
    ].map((part) => ({ ...part, cache: new RevisionCache() }));
  }

  /** Returns undefined if a namespace or its rules cannot be read. */
  async read(): Promise<string | undefined> {
    // The kernel does not announce changes of namespace names, of most sysctls, or of WireGuard's peers.
    const values = [...this.#paths.map(readInode), readSettings(hostSettings)];
    const encryption = encryptionScript(this.#scope);
    if (encryption !== "") values.push(await readChecksum(encryption));
    const period = Math.floor((this.#scope.clock.now() - this.#createdAt) / reuseMsMax);
    for (const { cache, monitor, read } of this.#parts) {
      const revision = monitor.readRevision();
      values.push(
        await cache.get(revision === undefined ? undefined : `${revision} ${period}`, read),
      );
    }
    values.push(await this.#scope.firewall());
    return values.includes(undefined) ? undefined : values.join();
  }

  /** Stops the monitors, which keep their namespaces alive. */
  close(): void {
    for (const { monitor } of this.#parts) monitor.close();
  }
}

async function readNamespace(path: string): Promise<string | undefined> {
  const checksum = await readChecksum(`nsenter --net=${path} -- sh -ec '${namespaceScript}'`);
  try {
    return checksum && checksum + openInNamespace(path, () => readSettings(namespaceSettings));
  } catch {
    return undefined;
  }
}

/** Not every namespace has every interface. */
function readSettings(paths: readonly string[]): string {
  return paths.map((path) => ` ${readKernelFile(`/proc/sys/net/${path}`).trim()}`).join("");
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
].join("\n");
const namespaceSettings = [
  ...ipv4SettingsOf(["all", "default", bridgeInterface, meshLink.inside.iface]),
  ...["accept_ra", "disable_ipv6", "forwarding"].map((s) => `ipv6/conf/${bridgeInterface}/${s}`),
  ...["iptables", "ip6tables"].map((tool) => `bridge/bridge-nf-call-${tool}`),
];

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
