// IPv4 subnets. Addresses are 32-bit integers, so that they can be counted and compared.
import { parseAddress, parseAddressBlock } from "./ip-address.ts";

export interface Subnet {
  readonly first: number;
  readonly last: number;
  /** 0 to 32. */
  readonly prefixBits: number;
}

const addressBits = 32;
const mappedBits = 96;
/** Subnets of this size or smaller reserve no network or broadcast address. */
const pairBits = 31;

/** Parses an IPv4 address with an optional prefix length, or returns undefined. */
export function parseIpv4(text: string): number | undefined {
  const [address = ""] = text.split("/");
  const value = address.includes(":") ? undefined : parseAddress(address);
  return value === undefined ? undefined : Number(value & 0xffffffffn);
}

/** Parses `ADDRESS/BITS`, where the address can be any in the subnet. Returns undefined if it is not an IPv4 subnet. */
export function parseSubnet(text: string): Subnet | undefined {
  const block = text.includes(":") ? undefined : parseAddressBlock(text);
  if (block === undefined) return undefined;
  return subnetAt(Number(block.base & 0xffffffffn), block.prefixBits - mappedBits);
}

/** Returns the subnet of this size that contains the address. */
export function subnetAt(address: number, prefixBits: number): Subnet {
  const size = 2 ** (addressBits - prefixBits);
  const first = address - (address % size);
  return { first, last: first + size - 1, prefixBits };
}

export function formatIpv4(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 0xff).join(".");
}

export function formatSubnet({ first, prefixBits }: Subnet): string {
  return `${formatIpv4(first)}/${prefixBits}`;
}

export function isInSubnet({ first, last }: Subnet, address: number): boolean {
  return first <= address && address <= last;
}

export function doSubnetsOverlap(left: Subnet, right: Subnet): boolean {
  return left.first <= right.last && right.first <= left.last;
}

/**
 * The first and last address that managers may allocate in a subnet, limited to the range `part` if that is not empty.
 */
export function usableRange(
  { first, last, prefixBits }: Subnet,
  part: string,
): Pick<Subnet, "first" | "last"> {
  const range = prefixBits >= pairBits ? { first, last } : { first: first + 1, last: last - 1 };
  const wanted = parseSubnet(part);
  if (wanted === undefined) return range;
  return { first: Math.max(range.first, wanted.first), last: Math.min(range.last, wanted.last) };
}
