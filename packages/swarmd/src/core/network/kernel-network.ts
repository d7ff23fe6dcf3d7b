// Computes the `ip -batch` and `bridge -batch` commands that move a network's namespace from one state to another. The
// commands are idempotent.
import { isIpv6 } from "@swarmkit/spec/addresses";
import { addressOf } from "./addresses.ts";
import { anyNode } from "./mesh-rules.ts";
import { type Neighbor, type NetworkPlan, tunnelPrefix } from "./network-plan.ts";

/** The state of a namespace that depends on the network's endpoints. */
export interface KernelNetwork {
  /** By IP address. */
  readonly neighbors: ReadonlyMap<string, Neighbor>;
  /** The virtual IPs that the node answers for, in CIDR notation. */
  readonly serviceAddresses: ReadonlySet<string>;
}

export interface KernelChange {
  readonly ip: readonly string[];
  readonly bridge: readonly string[];
  /** Addresses whose endpoint is gone. Their conntrack entries would misroute new traffic. */
  readonly goneAddresses: readonly string[];
}

/** The bridge that connects a network's tasks, its VXLAN interfaces and the node. */
export const bridgeInterface = "br0";

/** The host of a neighbor whose kernel entries are incomplete. */
const unknownHost = "";

/** An entry in the output of `ip -json neigh`. */
export interface ShownNeighbor {
  readonly dst: string;
  readonly dev: string;
  readonly lladdr?: string;
}

/** An entry in the output of `bridge -json fdb`: a VXLAN destination or a bridge port. */
export interface ShownForward {
  readonly mac: string;
  readonly ifname: string;
  readonly dst?: string;
  readonly master?: string;
  readonly state?: string;
}

export function toKernelNetwork({ balancers, neighbors }: NetworkPlan): KernelNetwork {
  return {
    neighbors: new Map(neighbors.map((neighbor) => [neighbor.address, neighbor])),
    serviceAddresses: new Set(
      balancers.map(({ address }) => `${address}/${isIpv6(address) ? 128 : 32}`),
    ),
  };
}

export function changeKernelNetwork(before: KernelNetwork, after: KernelNetwork): KernelChange {
  const ip: string[] = [];
  const bridge: string[] = [];
  const goneAddresses: string[] = [];
  for (const [address, old] of before.neighbors) {
    const next = after.neighbors.get(address);
    if (isSame(next, old)) continue;
    if (next === undefined || old.host !== unknownHost) goneAddresses.push(address);
    if (next?.iface !== old.iface) ip.push(...forget(old));
    if (next?.iface === old.iface && next.mac === old.mac) continue;
    bridge.push(`fdb del ${old.mac} dev ${old.iface} self`);
    bridge.push(`fdb del ${old.mac} dev ${old.iface} master`);
  }
  for (const [address, next] of after.neighbors) {
    if (isSame(before.neighbors.get(address), next)) continue;
    const { iface, host, mac } = next;
    ip.push(`neigh replace ${address} lladdr ${mac} dev ${iface} nud permanent`);
    bridge.push(`fdb replace ${mac} dev ${iface} dst ${host} self static`);
    bridge.push(`fdb replace ${mac} dev ${iface} master static`);
  }
  for (const address of before.serviceAddresses) {
    if (!after.serviceAddresses.has(address)) ip.push(`addr del ${address} dev ${bridgeInterface}`);
  }
  for (const address of after.serviceAddresses) {
    if (!before.serviceAddresses.has(address)) {
      ip.push(addAddress(address));
    }
  }
  return { ip, bridge, goneAddresses };
}

function isSame(left: Neighbor | undefined, right: Neighbor): boolean {
  // Fast path: most neighbors are the same object.
  if (left === right) return true;
  return left?.iface === right.iface && left.mac === right.mac && left.host === right.host;
}

/** Deleting a missing neighbor aborts a batch even with `-force`, so the entry is created first. */
function forget({ address, iface, mac }: Neighbor): readonly string[] {
  const entry = `${address} dev ${iface}`;
  const there = mac === "" ? [] : [`neigh replace ${entry} lladdr ${mac} nud permanent`];
  return [...there, `neigh del ${entry}`];
}

/** Skips duplicate address detection for IPv6. */
export function addAddress(address: string): string {
  return `addr replace ${address} dev ${bridgeInterface}${isIpv6(address) ? " nodad" : ""}`;
}

/**
 * Returns a namespace's neighbors, except the routing mesh's placeholder. A neighbor with incomplete entries gets no
 * host, so that it is recreated or removed.
 */
export function toKnownNeighbors(
  neighbors: readonly ShownNeighbor[],
  forwards: readonly ShownForward[],
): ReadonlyMap<string, Neighbor> {
  const keyOf = (mac: string, iface: string): string => `${iface} ${mac}`;
  const hosts = new Map<string, string>();
  const bridged = new Set<string>();
  const known = new Map<string, Neighbor>();
  for (const { dst, ifname: iface, mac, master, state } of forwards) {
    if (mac === anyNode.mac) continue;
    const isToPort =
      master === bridgeInterface && state === "static" && iface.startsWith(tunnelPrefix);
    if (dst === undefined && !isToPort) continue;
    const address = addressOf(mac);
    if (address !== undefined) known.set(address, { address, iface, mac, host: unknownHost });
    if (dst === undefined) bridged.add(keyOf(mac, iface));
    else hosts.set(keyOf(mac, iface), dst);
  }
  for (const { dev: iface, dst: address, lladdr: mac = "" } of neighbors) {
    if (mac === anyNode.mac) continue;
    const key = keyOf(mac, iface);
    const host = bridged.has(key) ? (hosts.get(key) ?? unknownHost) : unknownHost;
    known.set(address, { address, iface, mac, host });
  }
  return known;
}
