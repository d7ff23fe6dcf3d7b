import type { IPAMConfig, Network } from "@swarmkit/proto/types";
import type { AddressCount } from "@swarmkit/spec/problems";
import { type Detail, detail, formatDetails, heading, mapDetails } from "../details.ts";
import type { Table } from "../table.ts";

/** The driver is empty until a manager has allocated the network. */
export function toNetworkTable(networks: readonly Network[]): Table {
  const rows = networks.map(({ id, spec, driverState }) => [
    id,
    spec.annotations.name,
    driverState?.name ?? "",
  ]);
  return { columns: ["ID", "Name", "Driver"], rows };
}

/** Shows the allocated state if there is one, and otherwise the spec. */
export function formatNetwork(
  { id, spec, driverState, ipam }: Network,
  addresses: AddressCount | undefined,
): string {
  const driver = driverState ?? spec.driverConfig;
  const pools = (ipam ?? spec.ipam)?.configs ?? [];
  return formatDetails([
    ...detail(0, "ID", id),
    ...detail(0, "Name", spec.annotations.name),
    ...mapDetails("Labels", spec.annotations.labels),
    ...detail(0, "Driver", driver?.name ?? ""),
    ...mapDetails("Options", driver?.options ?? {}),
    ...detail(0, "Settings from", spec.network ?? ""),
    ...detail(0, "Ingress", spec.ingress ? "yes" : ""),
    ...detail(0, "Attachable", spec.attachable ? "yes" : ""),
    ...detail(0, "Internal", spec.internal ? "yes" : ""),
    ...(pools.length === 0 ? [] : [heading(0, "Subnets")]),
    ...pools.flatMap(poolDetails),
    ...(addresses === undefined ? [] : addressDetails(addresses)),
  ]);
}

function addressDetails({ free, used }: AddressCount): readonly Detail[] {
  return [
    heading(0, "Addresses"),
    ...detail(1, "In use", String(used)),
    ...detail(1, "Free", String(free)),
  ];
}

function poolDetails({ subnet, range, gateway }: IPAMConfig): readonly Detail[] {
  return [
    ...detail(1, "Subnet", subnet),
    ...detail(2, "Range", range),
    ...detail(2, "Gateway", gateway),
  ];
}
