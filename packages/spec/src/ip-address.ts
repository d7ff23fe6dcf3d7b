// IP addresses as 128-bit numbers. As in Go's net.IP, an IPv4 address is stored in its IPv4-mapped IPv6 form, so
// 10.0.0.1 and ::ffff:10.0.0.1 are equal.

/** A CIDR block: the addresses that share their first `prefixBits` bits with `base`. */
export interface AddressBlock {
  readonly base: bigint;
  /** 0 to 128, relative to the 128-bit form. */
  readonly prefixBits: number;
}

const addressBits = 128;
const mappedPrefix = 0xffffn << 32n;
const groupCount = 8;

/** Parses an IPv4 or IPv6 address, or returns undefined. Zone identifiers are not accepted. */
export function parseAddress(text: string): bigint | undefined {
  return text.includes(":") ? parseIpv6(text) : parseIpv4(text);
}

/** Whether Docker's clients can decode the text as an address. One that they cannot fails their whole response. */
export function isIpAddress(text: string): boolean {
  return parseAddress(/^[\da-f]*:/i.test(text) ? text.replace(/%.+/s, "") : text) !== undefined;
}

/** Formats IPv6 per RFC 5952, as the kernel does, and IPv4 in dotted decimal. */
export function formatAddress(address: bigint): string {
  if (address >> 32n === 0xffffn) {
    return [24n, 16n, 8n, 0n].map((shift) => String((address >> shift) & 0xffn)).join(".");
  }
  const groups = Array.from({ length: groupCount }, (_, position) => {
    const shift = BigInt(16 * (groupCount - 1 - position));
    return ((address >> shift) & 0xffffn).toString(16);
  });
  const text = groups.join(":");
  // Compress the longest run of zeros, or the first one if there is a tie.
  const [first, ...others] = text.matchAll(/\b0(?::0)+\b/g);
  if (first === undefined) return text;
  const run = others.reduce((best, next) => (next[0].length > best[0].length ? next : best), first);
  const head = text.slice(0, run.index).replace(/:$/, "");
  return `${head}::${text.slice(run.index + run[0].length).replace(/^:/, "")}`;
}

/** Parses `ADDRESS/BITS`, or returns undefined. */
export function parseAddressBlock(text: string): AddressBlock | undefined {
  const slash = text.indexOf("/");
  if (slash < 0) return undefined;
  const address = text.slice(0, slash);
  const base = parseAddress(address);
  const bitsText = text.slice(slash + 1);
  if (base === undefined || !/^\d{1,3}$/.test(bitsText)) return undefined;
  const width = address.includes(":") ? addressBits : 32;
  const bits = Number(bitsText);
  return bits > width ? undefined : { base, prefixBits: bits + addressBits - width };
}

/**
 * Explains why an IPv4 address or block with a leading zero is rejected, or returns undefined for any other text. Some
 * programs read `010.1.0.1` as 10.1.0.1, and others as 8.1.0.1.
 */
export function findLeadingZero(text: string): string | undefined {
  const [address = ""] = text.split("/");
  const isDotted = /^([0-9a-f:]*:)?\d+(\.\d+){3}$/i.test(address);
  if (!isDotted || !/(^|[.:])0\d+(\.|$)/.test(address)) return undefined;
  return "an octet has a leading zero, which some programs read as octal";
}

/** Whether the block contains the address. */
export function blockContains(block: AddressBlock, address: bigint): boolean {
  const shift = BigInt(addressBits - block.prefixBits);
  return block.base >> shift === address >> shift;
}

/** Whether the blocks have any address in common. */
export function doBlocksOverlap(left: AddressBlock, right: AddressBlock): boolean {
  return blockContains(left, right.base) || blockContains(right, left.base);
}

/** Identifies a client by IPv4 address or by IPv6 /64, since an IPv6 host can usually use any address in its /64. */
export function networkOf(host: string): string {
  const address = parseAddress(host);
  if (address === undefined) return host;
  const isIpv4 = address >> 32n === 0xffffn;
  return isIpv4 ? host : String(address >> 64n);
}

function parseIpv4(text: string): bigint | undefined {
  const parts = text.split(".");
  if (parts.length !== 4) return undefined;
  let value = 0n;
  for (const part of parts) {
    // Leading zeros are rejected, because some programs read them as octal.
    if (!/^(0|[1-9]\d{0,2})$/.test(part) || Number(part) > 255) return undefined;
    value = (value << 8n) | BigInt(part);
  }
  return mappedPrefix | value;
}

function parseIpv6(text: string): bigint | undefined {
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  const head = parseGroups(halves[0] ?? "", halves.length === 1);
  const tail = halves.length === 2 ? parseGroups(halves[1] ?? "", true) : [];
  if (head === undefined || tail === undefined) return undefined;
  const missing = groupCount - head.length - tail.length;
  if (halves.length === 2 ? missing < 1 : missing !== 0) return undefined;
  const groups = [...head, ...new Array<bigint>(missing).fill(0n), ...tail];
  return groups.reduce((value, group) => (value << 16n) | group, 0n);
}

/** Parses the 16-bit groups on one side of `::`. A trailing dotted IPv4 part yields two groups. */
function parseGroups(text: string, isLastSide: boolean): readonly bigint[] | undefined {
  if (text === "") return [];
  const groups: bigint[] = [];
  const parts = text.split(":");
  for (const [position, part] of parts.entries()) {
    if (isLastSide && part.includes(".") && position === parts.length - 1) {
      const dotted = parseIpv4(part);
      if (dotted === undefined) return undefined;
      groups.push((dotted >> 16n) & 0xffffn, dotted & 0xffffn);
    } else if (/^[0-9a-f]{1,4}$/i.test(part)) {
      groups.push(BigInt(`0x${part}`));
    } else {
      return undefined;
    }
  }
  return groups;
}
