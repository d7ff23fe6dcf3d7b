// Overlay traffic that crosses a public network without encryption.
import { blockContains, parseAddress, parseAddressBlock } from "../ip-address.ts";

/** RFC 1918, the shared range of RFC 6598 that VPNs use, and unique local IPv6 addresses. */
const privateRanges = [
  "10.0.0.0/8",
  "172.16.0.0/12",
  "192.168.0.0/16",
  "100.64.0.0/10",
  "fc00::/7",
];
const localRanges = ["0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "::/127", "fe80::/10"];

export interface PublicPath {
  /** The node's data path address. */
  readonly address: string;
  /** An address that the node could use instead. */
  readonly privateAddress?: string | undefined;
}

/** Returns undefined unless the data path address is public. `own` are the host's addresses, the likeliest first. */
export function findPublicPath(address: string, own: readonly string[]): PublicPath | undefined {
  if (parseAddress(address) === undefined) return undefined;
  if (isWithin([...privateRanges, ...localRanges], address)) return undefined;
  return { address, privateAddress: own.find((other) => isWithin(privateRanges, other)) };
}

function isWithin(ranges: readonly string[], text: string): boolean {
  const address = parseAddress(text);
  const blocks = ranges.flatMap((range) => parseAddressBlock(range) ?? []);
  return address !== undefined && blocks.some((block) => blockContains(block, address));
}
