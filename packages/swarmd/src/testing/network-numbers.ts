// Derives exclusive network allocations from store objects, so that tests can check them independently of the
// allocator.
import type { Network, NetworkAttachment, Service } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import type { StoreEvent, TableName, Tables } from "../core/store/types.ts";

/** An object with the name of its table. */
export type TableObject = {
  readonly [T in TableName]: { readonly table: T; readonly object: Tables[T] };
}[TableName];

/** Returns the addresses, ports and VXLAN IDs allocated to an object. */
export function numbersOf(entry: TableObject | StoreEvent): readonly string[] {
  if (entry.table === "network") return ofNetwork(entry.object);
  if (entry.table === "service") return ofService(entry.object);
  if (entry.table === "node") return entry.object.attachments.flatMap(ofAttachment);
  if (entry.table !== "task" || isTerminal(entry.object.status.state)) return [];
  return entry.object.networks.flatMap(ofAttachment);
}

/** Returns the duplicate values. */
export function findTwice(numbers: readonly string[]): readonly string[] {
  const seen = new Set<string>();
  return numbers.filter((number) => seen.size === seen.add(number).size);
}

function ofNetwork({ id, driverState, ipam }: Network): readonly string[] {
  const option = driverState?.options["com.docker.network.driver.overlay.vxlanid_list"] ?? "";
  const vxlanIds = option.split(",").filter((text) => text !== "");
  return [
    ...vxlanIds.map((vxlanId) => `VXLAN id ${vxlanId}`),
    ...(ipam?.configs ?? []).map(({ gateway }) => addressOf(id, gateway)),
  ];
}

function ofService({ endpoint }: Service): readonly string[] {
  const ports = (endpoint?.ports ?? []).filter(({ publishMode }) => publishMode === "INGRESS");
  const addresses = (endpoint?.virtualIps ?? []).filter(({ addr }) => addr !== "");
  return [
    ...ports.map(({ protocol, publishedPort }) => `port ${publishedPort}/${protocol}`),
    ...addresses.map(({ networkId, addr }) => addressOf(networkId, addr)),
  ];
}

function ofAttachment({ network, addresses }: NetworkAttachment): readonly string[] {
  return addresses.map((address) => addressOf(network?.id ?? "", address));
}

function addressOf(networkId: string, address: string): string {
  return `address ${address.split("/")[0]} of network ${networkId}`;
}
