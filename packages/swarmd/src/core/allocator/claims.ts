// Derives each object's claims: the addresses, ports and VXLAN IDs that must not be allocated twice. Claims depend only
// on the object, so a new leader can rebuild them from the store, whichever leader allocated them.
import type { Network, NetworkAttachment, Node, Service, Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted, parseIpv4, vxlanIdsOption } from "@swarmkit/spec";
import { addressRoleOf, listKeepable } from "../model/networks/kept-addresses.ts";

/** One number in a number space: an address on a network, a published port for a protocol, or a VXLAN ID. */
export interface Claim {
  readonly space: string;
  readonly number: number;
}

export const vxlanSpace = "vxlan id";

const addressPrefix = "address ";

export function addressSpace(networkId: string): string {
  return `${addressPrefix}${networkId}`;
}

/** Returns the network ID of an address space, or undefined for port and VXLAN ID spaces. */
export function networkOfSpace(space: string): string | undefined {
  return space.startsWith(addressPrefix) ? space.slice(addressPrefix.length) : undefined;
}

export function portSpace(protocol: string): string {
  return `port ${protocol}`;
}

export function claimsOfNetwork({ id, driverState, ipam }: Network): readonly Claim[] {
  const ids = (driverState?.options[vxlanIdsOption] ?? "").split(",").filter((text) => text !== "");
  const addresses = (ipam?.configs ?? []).flatMap((config) => [
    config.gateway,
    ...Object.values(config.reserved),
  ]);
  return [
    ...ids.map((text) => ({ space: vxlanSpace, number: Number(text) })),
    ...toClaims(id, addresses),
  ];
}

export function claimsOfService({ endpoint }: Service): readonly Claim[] {
  if (endpoint === undefined) return [];
  const ports = endpoint.ports.filter(({ publishMode }) => publishMode === "INGRESS");
  return [
    ...ports.map((port) => ({ space: portSpace(port.protocol), number: port.publishedPort })),
    ...endpoint.virtualIps.flatMap(({ networkId, addr }) => toClaims(networkId, [addr])),
  ];
}

/** A task's addresses are released as soon as it stops. Kept ones are held until it is replaced, or a full network would give them away. */
export function claimsOfTask(task: Task): readonly Claim[] {
  if (!isTerminal(task.status.state)) return task.networks.flatMap(claimsOfAttachment);
  const isKept = isWanted(task) && addressRoleOf(task) !== undefined;
  return isKept ? listKeepable(task).flatMap(claimsOfAttachment) : [];
}

export function claimsOfNode({ attachments }: Node): readonly Claim[] {
  return attachments.flatMap(claimsOfAttachment);
}

/** A network without subnets allocates nothing. Any addresses in its attachments are only requests. */
function claimsOfAttachment({ network, addresses }: NetworkAttachment): readonly Claim[] {
  if (network === undefined || (network.ipam?.configs ?? []).length === 0) return [];
  // A task whose fixed address was revoked may still run. A claim on the gateway keeps the subnet from being reused.
  const gateway = network.ipam?.configs[0]?.gateway ?? "";
  return toClaims(network.id, addresses.length > 0 ? addresses : [gateway]);
}

export function toClaims(networkId: string, addresses: readonly string[]): readonly Claim[] {
  return addresses.flatMap((text) => {
    const address = parseIpv4(text);
    return address === undefined ? [] : [{ space: addressSpace(networkId), number: address }];
  });
}
