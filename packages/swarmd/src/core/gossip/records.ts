// The records in Docker's two gossip tables. `overlay_peer_table` maps an address to its MAC and host. `endpoint_table`
// holds its DNS names once it accepts connections. A container has the same key in both tables.
import { getCodec } from "@swarmkit/proto";
import type { GossipEndpointRecord, GossipPeerRecord } from "@swarmkit/proto/types";
import type { TableEntry } from "./table-entries.ts";

export const peerTable = "overlay_peer_table";
export const nameTable = "endpoint_table";

/** Docker's name for a node's own endpoint in the ingress network. */
export const balancerName = "ingress-endpoint";

/** The value that Docker writes for a container without a virtual IP. */
const noAddress = "<nil>";

/** A container, or a node's load balancer, as known through gossip. */
export interface GossipEndpoint {
  readonly key: string;
  /** The member that announced the endpoint. */
  readonly owner: string;
  readonly peer: GossipPeerRecord;
  /** Undefined for load balancers, and until the container accepts connections. */
  readonly names: GossipEndpointRecord | undefined;
}

/** Entries that cannot be decoded are assumed to come from another version and are ignored. */
export function readEndpoints(entries: readonly TableEntry[]): readonly GossipEndpoint[] {
  const names = new Map(
    entries.flatMap((entry) => {
      const record = entry.table === nameTable ? read("GossipEndpointRecord", entry) : undefined;
      return record === undefined ? [] : [[entry.key, record] as const];
    }),
  );
  return entries.flatMap((entry) => {
    const peer = entry.table === peerTable ? read("GossipPeerRecord", entry) : undefined;
    if (peer === undefined || peer.ip === "" || peer.host === "") return [];
    return [{ key: entry.key, owner: entry.owner, peer, names: names.get(entry.key) }];
  });
}

export function virtualAddressOf({ virtualIp }: GossipEndpointRecord): string {
  return virtualIp === noAddress ? "" : virtualIp;
}

export function toVirtualIp(address: string): string {
  return address === "" ? noAddress : address;
}

function read<Name extends "GossipEndpointRecord" | "GossipPeerRecord">(
  name: Name,
  { value }: TableEntry,
): ReturnType<ReturnType<typeof getCodec<Name>>["decode"]> | undefined {
  try {
    return getCodec(name).decode(value) as ReturnType<ReturnType<typeof getCodec<Name>>["decode"]>;
  } catch {
    return undefined;
  }
}
