// Configures the interfaces and settings of a network's namespace. Existing interfaces are kept, and deleted ones are
// recreated with their configuration.
import { existsSync } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { encryptedPort } from "@swarmkit/spec/overlay";
import { bare } from "../../../core/network/addresses.ts";
import { tunnelInterface } from "../../../core/network/encryption.ts";
import { addAddress, bridgeInterface } from "../../../core/network/kernel-network.ts";
import { anySource, type NetworkPlan, otherSubnetsOf } from "../../../core/network/network-plan.ts";
import { changeSettings } from "./kernel-settings.ts";
import {
  changeBridge,
  changeLinks,
  namespacePath,
  namespacesDirectory,
  runInside,
  setGroTimeout,
} from "./kernel-tools.ts";
import {
  isPort,
  listLinks,
  listOurs,
  readHostThreadId,
  removeNamespace,
  type ShownLink,
} from "./namespaces.ts";

const groTimeoutNs = 50_000;

export interface AttachedPort {
  readonly iface: string;
  /** The container's MAC, which is installed statically instead of being learned. */
  readonly mac: string;
}

type WantedInterfaces = Pick<
  NetworkPlan,
  "address" | "isIngress" | "mac" | "mtu" | "namespace" | "subnets" | "tunnels" | "version6Address"
>;

/** `present` lists the namespace's existing interfaces. */
export async function setUpInterfaces(
  { address, isIngress, mac, mtu, namespace, subnets, tunnels, version6Address }: WantedInterfaces,
  present: readonly ShownLink[],
): Promise<void> {
  const names = new Set(present.map(({ ifname }) => ifname));
  const aliases = await setUpTunnels({ namespace, tunnels }, present);
  await mergeSegments({ namespace, tunnels });
  const bridge = names.has(bridgeInterface) ? [] : [`link add ${bridgeInterface} type bridge`];
  // Setting the MAC flushes the interface's neighbor entries, even if the MAC is unchanged.
  const hasMac = present.some((link) => link.ifname === bridgeInterface && link.address === mac);
  if (!hasMac) bridge.push(`link set ${bridgeInterface} address ${mac}`);
  // Bridged traffic between tasks must pass through netfilter, so that load balancing is applied and reversed for
  // replies. That costs 10% of throughput, and the ingress network does not need it because all of its traffic is
  // routed.
  const filtered = isIngress ? 0 : 1;
  await changeLinks(
    [
      ...aliases,
      "link set lo up",
      ...bridge,
      `link set ${bridgeInterface} mtu ${mtu} up`,
      `link set ${bridgeInterface} type bridge nf_call_iptables ${filtered}`,
      addAddress(address),
      ...tunnels.map(({ iface }) => `link set ${iface} mtu ${mtu} master ${bridgeInterface} up`),
      // Learning moves even a static entry: to the tunnel of another subnet, or from a local task to the tunnel when its
      // predecessor on a returning node still sends from their kept address.
      ...tunnels.map(({ iface }) => `link set ${iface} type bridge_slave learning off`),
      ...(subnets.length < 2 ? [] : otherSubnetsOf({ subnets }, address)).map(
        (subnet) => `route replace ${subnet} dev ${bridgeInterface} src ${bare(address)}`,
      ),
    ],
    { namespace },
  );
  await changeSettings(settings, { namespace });
  await changeSettings(bridgesDecide, { namespace, isOptional: true });
  if (version6Address !== undefined) {
    // The host may disable IPv6 on new interfaces by default.
    await changeSettings(ipv6Settings, { namespace });
    await changeLinks(
      [
        `link set ${bridgeInterface} type bridge nf_call_ip6tables ${filtered}`,
        addAddress(version6Address),
      ],
      { namespace },
    );
  }
  await attachPorts(present.filter(isLoose).map(toAttachedPort), { mtu, namespace });
}

/**
 * Creates missing VXLAN interfaces, and replaces those with a different port, source address or IP version. Returns the `ip`
 * commands that set their aliases.
 */
async function setUpTunnels(
  { namespace, tunnels }: Pick<NetworkPlan, "namespace" | "tunnels">,
  present: readonly ShownLink[],
): Promise<readonly string[]> {
  const aliases: string[] = [];
  for (const { iface, port, source: wanted, vxlanId } of tunnels) {
    const source = usableSource(wanted);
    const known = present.find(({ ifname }) => ifname === iface);
    // The kernel does not show the IP version of an interface without a source address, so the alias records it.
    if (known && portOf(known) === port && (known.ifalias ?? "0.0.0.0") === source) continue;
    if (known !== undefined) await changeLinks([`link del ${iface}`], { namespace });
    // Create the interface from the host namespace, so that its encapsulated packets use the host's network.
    const add = `link add ${iface} netns ${namespace} type vxlan id ${vxlanId} local ${source} dstport ${port} nolearning proxy`;
    await changeLinks([add]).catch(async (error: unknown) => {
      if (!(await removeLeftoverTunnel(iface))) throw error;
      await changeLinks([add]);
    });
    aliases.push(`link set ${iface} alias ${source}`);
  }
  return aliases;
}

/**
 * wireguard-go delivers one packet at a time, so GRO merges TCP segments only if it waits for the next one. Requests and
 * responses are not delayed, because the PSH flag of their last segment ends the wait.
 */
async function mergeSegments({
  namespace,
  tunnels,
}: Pick<NetworkPlan, "namespace" | "tunnels">): Promise<void> {
  for (const { iface, port } of tunnels) {
    if (port === encryptedPort && existsSync(`/run/wireguard/${tunnelInterface}.sock`)) {
      await setGroTimeout(iface, namespace, groTimeoutNs);
    }
  }
}

/** Disconnects a network that has become encrypted, on a host that cannot set up the encryption. */
export async function removePlaintextTunnels({ namespace, tunnels }: NetworkPlan): Promise<void> {
  // The namespace of a new network does not exist yet.
  const present = await listLinks(namespace).catch((): readonly ShownLink[] => []);
  const outdated = present.filter((link) =>
    tunnels.some(({ iface, port }) => iface === link.ifname && port !== portOf(link)),
  );
  await changeLinks(
    outdated.map(({ ifname }) => `link del ${ifname}`),
    { namespace },
  );
}

function portOf({ linkinfo }: ShownLink): number | undefined {
  return linkinfo?.info_data?.port;
}

/** Behind NAT, the address that other nodes send to is not on this host. */
export function usableSource(address: string): string {
  const isOnHost = Object.values(networkInterfaces()).some((all) =>
    all?.some((own) => own.address === address),
  );
  return isOnHost ? address : anySource(address);
}

/** Attaches the veth peers of tasks to the bridge. `additions` are the `ip` commands that create them first. */
export async function attachPorts(
  ports: readonly AttachedPort[],
  { mtu, namespace }: Pick<NetworkPlan, "mtu" | "namespace">,
  additions: readonly string[] = [],
): Promise<void> {
  const links = ports.flatMap(({ iface, mac }) => [
    // The alias stores the container's MAC for reattaching the interface later.
    ...(mac === "" ? [] : [`link set ${iface} alias ${mac}`]),
    `link set ${iface} mtu ${mtu} master ${bridgeInterface} up`,
  ]);
  await changeLinks([...additions, ...links], { namespace });
  const lines = ports.flatMap(({ iface, mac }) => [
    // Enable hairpin mode, because a task that connects to its own service may be balanced to itself.
    `link set dev ${iface} hairpin on learning off`,
    ...(mac === "" ? [] : [`fdb replace ${mac} dev ${iface} master static`]),
  ]);
  await changeBridge(lines, { namespace });
}

const settings: readonly string[] = [
  "net.ipv4.ip_forward=1",
  // A reachability probe returns with this node's own source address.
  `net.ipv4.conf.${bridgeInterface}.accept_local=1`,
  // Keep the virtual IPs when the node's own address changes.
  "net.ipv4.conf.all.promote_secondaries=1",
  ...["all", "default", bridgeInterface].flatMap((iface) => [
    `net.ipv4.conf.${iface}.send_redirects=0`,
    `net.ipv4.conf.${iface}.rp_filter=0`,
  ]),
];

/** Disables the namespace-wide settings, which would override each bridge's own. */
const bridgesDecide: readonly string[] = [
  "net.bridge.bridge-nf-call-iptables=0",
  "net.bridge.bridge-nf-call-ip6tables=0",
];

const ipv6Settings: readonly string[] = [
  ...["all", "default", bridgeInterface].map((iface) => `net.ipv6.conf.${iface}.disable_ipv6=0`),
  "net.ipv6.conf.all.forwarding=1",
  `net.ipv6.conf.${bridgeInterface}.accept_ra=0`,
];

/** Whether a port is detached or down, as happens when its bridge is deleted. */
function isLoose(link: ShownLink): boolean {
  return isPort(link) && !(link.master === bridgeInterface && link.flags.includes("UP"));
}

function toAttachedPort({ ifalias = "", ifname }: ShownLink): AttachedPort {
  return { iface: ifname, mac: ifalias };
}

/**
 * Frees a VXLAN ID that is held by a removed namespace. A process keeps such a namespace alive after its name is gone.
 * Deletes this host's VXLAN interface of that name from a namespace that belongs to no network. Returns false if there
 * is none.
 */
async function removeLeftoverTunnel(iface: string): Promise<boolean> {
  const paths = await findNamespacesWith(iface);
  if (paths.length === 0) return false;
  // `ip` shows the namespace that carries a tunnel's packets only if that namespace has a name.
  const name = `sk-probe-host-${process.pid}`;
  await changeLinks([`netns attach ${name} ${await readHostThreadId()}`], { isForced: true });
  // Another swarmd in its own network namespace uses the same interface names.
  const script = `
owner=$(ip -oneline link show ${iface} type vxlan | sed -n 's/.* link-netns \\([^ \\]*\\).*/\\1/p')
[ "${namespacesDirectory}/$owner" -ef ${namespacePath(name)} ] || exit 0
ip link del ${iface}
echo deleted`;
  try {
    for (const path of paths) if ((await runInside(path, script)) !== "") return true;
    return false;
  } finally {
    await removeNamespace(name);
  }
}

/** Returns one path for each namespace that has a process and this interface, except those of current networks. */
async function findNamespacesWith(iface: string): Promise<readonly string[]> {
  const named = (await listOurs()).map((name) => stat(namespacePath(name)));
  const seen = new Set((await Promise.all(named)).map(({ ino }) => ino));
  const paths: string[] = [];
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
    try {
      const path = `/proc/${pid}/ns/net`;
      const { ino } = await stat(path);
      if (seen.has(ino)) continue;
      seen.add(ino);
      const lines = (await readFile(`/proc/${pid}/net/dev`, "utf8")).split("\n");
      if (lines.some((line) => line.trimStart().startsWith(`${iface}:`))) paths.push(path);
    } catch {
      // The process has exited.
    }
  }
  return paths;
}
