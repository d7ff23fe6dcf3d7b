// Computes the `ip -batch` and `bridge -batch` commands that move a network's namespace from one state to another. The
// commands are idempotent.
import { isVersion6 } from "@swarmkit/spec/addresses";
import { addressOf } from "./addresses.ts";
import { anyNode } from "./mesh-rules.ts";
import { type Neighbour, type NetworkPlan, tunnelPrefix } from "./network-plan.ts";

/** The state of a namespace that depends on the network's endpoints. */
export interface KernelNetwork {
  /** By IP address. */
  readonly neighbours: ReadonlyMap<string, Neighbour>;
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
export const bridgeDevice = "br0";

/** The host of a neighbor whose kernel entries are incomplete. */
const unknownHost = "";

/** An entry in the output of `ip -json neigh`. */
export interface ShownNeighbour {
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

export function toKernelNetwork({ balancers, neighbours }: NetworkPlan): KernelNetwork {
  return {
    neighbours: new Map(neighbours.map((neighbour) => [neighbour.address, neighbour])),
    serviceAddresses: new Set(
      balancers.map(({ address }) => `${address}/${isVersion6(address) ? 128 : 32}`),
    ),
  };
}

export function changeKernelNetwork(before: KernelNetwork, after: KernelNetwork): KernelChange {
  const ip: string[] = [];
  const bridge: string[] = [];
  const goneAddresses: string[] = [];
  for (const [address, old] of before.neighbours) {
    const next = after.neighbours.get(address);
    if (isSame(next, old)) continue;
    if (next === undefined || old.host !== unknownHost) goneAddresses.push(address);
    if (next?.device !== old.device) ip.push(...forget(old));
    if (next?.device === old.device && next.mac === old.mac) continue;
    bridge.push(`fdb del ${old.mac} dev ${old.device} self`);
    bridge.push(`fdb del ${old.mac} dev ${old.device} master`);
  }
  for (const [address, next] of after.neighbours) {
    if (isSame(before.neighbours.get(address), next)) continue;
    const { device, host, mac } = next;
    ip.push(`neigh replace ${address} lladdr ${mac} dev ${device} nud permanent`);
    bridge.push(`fdb replace ${mac} dev ${device} dst ${host} self static`);
    bridge.push(`fdb replace ${mac} dev ${device} master static`);
  }
  for (const address of before.serviceAddresses) {
    if (!after.serviceAddresses.has(address)) ip.push(`addr del ${address} dev ${bridgeDevice}`);
  }
  for (const address of after.serviceAddresses) {
    if (!before.serviceAddresses.has(address)) {
      ip.push(addAddress(address));
    }
  }
  return { ip, bridge, goneAddresses };
}

function isSame(left: Neighbour | undefined, right: Neighbour): boolean {
  // Fast path: most neighbors are the same object.
  if (left === right) return true;
  return left?.device === right.device && left.mac === right.mac && left.host === right.host;
}

/** Deleting a missing neighbor aborts a batch even with `-force`, so the entry is created first. */
function forget({ address, device, mac }: Neighbour): readonly string[] {
  const entry = `${address} dev ${device}`;
  const there = mac === "" ? [] : [`neigh replace ${entry} lladdr ${mac} nud permanent`];
  return [...there, `neigh del ${entry}`];
}

/** Skips duplicate address detection for IPv6. */
export function addAddress(address: string): string {
  return `addr replace ${address} dev ${bridgeDevice}${isVersion6(address) ? " nodad" : ""}`;
}

/**
 * Returns a namespace's neighbors, except the routing mesh's placeholder. A neighbor with incomplete entries gets no
 * host, so that it is recreated or removed.
 */
export function toKnownNeighbours(
  neighbours: readonly ShownNeighbour[],
  forwards: readonly ShownForward[],
): ReadonlyMap<string, Neighbour> {
  const keyOf = (mac: string, device: string): string => `${device} ${mac}`;
  const hosts = new Map<string, string>();
  const bridged = new Set<string>();
  const known = new Map<string, Neighbour>();
  for (const { dst, ifname: device, mac, master, state } of forwards) {
    if (mac === anyNode.mac) continue;
    const isToPort =
      master === bridgeDevice && state === "static" && device.startsWith(tunnelPrefix);
    if (dst === undefined && !isToPort) continue;
    const address = addressOf(mac);
    if (address !== undefined) known.set(address, { address, device, mac, host: unknownHost });
    if (dst === undefined) bridged.add(keyOf(mac, device));
    else hosts.set(keyOf(mac, device), dst);
  }
  for (const { dev: device, dst: address, lladdr: mac = "" } of neighbours) {
    if (mac === anyNode.mac) continue;
    const key = keyOf(mac, device);
    const host = bridged.has(key) ? (hosts.get(key) ?? unknownHost) : unknownHost;
    known.set(address, { address, device, mac, host });
  }
  return known;
}
