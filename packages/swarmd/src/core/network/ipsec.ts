// Docker Engine nodes protect encrypted overlay networks with IPsec (ESP in transport mode). swarmd does the same for
// traffic to and from those nodes, with Docker's keys, SPIs and marks.
import type { EncryptionKey } from "@swarmkit/proto/types";
import { isIpv6 } from "@swarmkit/spec/addresses";
import { isEncrypted } from "@swarmkit/spec/overlay";
import { toMappedBytes } from "../gossip/wire/host.ts";
import { keyRingOf } from "../model/networks/network-keys.ts";
import type { EndpointMap } from "./endpoint-map.ts";

/** The firewall mark of packets to encrypt, also used as the `reqid` of the security associations. */
export const ipsecMark = 0xd0_c4_e3;
const table = "inet swarmkit-ipsec";

/** The hosts and networks whose traffic is encrypted in both directions. */
export interface IpsecPlan {
  /** This node's data path address. */
  readonly host: string;
  readonly others: readonly string[];
  /** The VXLAN UDP port. */
  readonly port: number;
  readonly vxlanIds: readonly number[];
}

/** Returns undefined if the node shares no encrypted network with a Docker Engine node. */
export function planIpsec(map: EndpointMap, nodeId: string): IpsecPlan | undefined {
  const networks = [...map.networks.values()].filter(({ options }) => isEncrypted(options));
  // Fast path: this runs on every change, and most swarms have no encrypted networks.
  if (networks.length === 0) return undefined;
  const endpoints = networks.flatMap(({ id }) => map.endpointsOf(id));
  const host = endpoints.find((endpoint) => endpoint.nodeId === nodeId)?.nodeAddress ?? "";
  const others = endpoints
    .filter(({ byGossip, nodeAddress }) => byGossip && nodeAddress !== "" && nodeAddress !== host)
    .map(({ nodeAddress }) => nodeAddress)
    .filter((other) => isIpv6(other) === isIpv6(host));
  if (host === "" || others.length === 0) return undefined;
  const vxlanIds = networks.flatMap(({ subnets }) => subnets.map(({ vxlanId }) => vxlanId));
  return {
    host,
    others: [...new Set(others)].sort(),
    port: map.dataPathPort,
    vxlanIds: vxlanIds.sort(),
  };
}

/**
 * Returns the xfrm states and policies for each host: an inbound state per key, and an outbound state and policy for
 * the primary key.
 */
export function ipsecLines(
  { host, others, port }: IpsecPlan,
  keys: readonly EncryptionKey[],
): ReadonlyMap<string, string> {
  const { all, primary } = keyRingOf(keys, "networking:ipsec");
  const lines = new Map<string, string>();
  if (primary === undefined) return lines;
  const addState = (from: string, to: string, key: EncryptionKey): string => {
    const spi = spiOf(from, to, key);
    const how = `mode transport reqid ${ipsecMark} aead rfc4106(gcm(aes)) 0x${toHex(key.key)}${spi} 64`;
    lines.set(stateOf({ from, to, spi }), how);
    return spi;
  };
  const bits = isIpv6(host) ? 128 : 32;
  for (const other of others) {
    for (const key of all) addState(other, host, key);
    const route = `src ${host} dst ${other} proto esp spi 0x${addState(host, other, primary)}`;
    lines.set(
      `policy src ${host}/${bits} dst ${other}/${bits} proto udp dport ${port} dir out mark ${ipsecMark}`,
      `tmpl ${route} reqid ${ipsecMark} mode transport`,
    );
  }
  return lines;
}

function stateOf({ from, spi, to }: Readonly<Record<"from" | "spi" | "to", string>>): string {
  return `state src ${from} dst ${to} proto esp spi 0x${spi}`;
}

/** Parses `ip xfrm state list` for states left by a previous swarmd process, in the format of `ipsecLines`. */
export function readStates(shown: string): readonly string[] {
  const states = shown.matchAll(
    /^src (\S+) dst (\S+)\n\s+proto esp spi 0x([0-9a-f]{8}) reqid (\d+)/gm,
  );
  return [...states].flatMap(([, from = "", to = "", spi = "", reqid]) =>
    Number(reqid) === ipsecMark ? [stateOf({ from, to, spi })] : [],
  );
}

/** nftables rules that mark this traffic for encryption and drop it if it is unencrypted. */
export function ipsecRules({ port, vxlanIds }: IpsecPlan): string {
  const packets = `udp dport ${port} @th,96,24 { ${vxlanIds.join(", ")} }`;
  return `table ${table}
delete table ${table}
table ${table} {
  chain marking {
    type route hook output priority mangle; policy accept;
    ${packets} meta mark set ${ipsecMark}
  }
  chain leaving {
    type filter hook output priority filter; policy accept;
    ${packets} rt ipsec missing drop
  }
  chain arriving {
    type filter hook input priority filter; policy accept;
    ${packets} meta ipsec missing drop
  }
}
`;
}

export const removeIpsecRules: string = `table ${table}\ndelete table ${table}\n`;

/** The SPI as 8 hex digits: the FNV-1a hash of the source, the key's Lamport time and the destination. */
function spiOf(from: string, to: string, { lamportTime }: EncryptionKey): string {
  const time = Number(BigInt.asUintN(32, BigInt(lamportTime)));
  const middle = [time >>> 24, time >>> 16, time >>> 8, time];
  const [head = [], tail = []] = [toMappedBytes(from), toMappedBytes(to)];
  const bytes = [...head, ...middle, ...tail];
  const hash = bytes.reduce(
    (sum, byte) => Math.imul(sum ^ (byte & 0xff), 0x01_00_01_93),
    0x81_1c_9d_c5,
  );
  return (hash >>> 0).toString(16).padStart(8, "0");
}

function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
