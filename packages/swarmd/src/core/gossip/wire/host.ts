import { formatAddress, parseAddress } from "@swarmkit/spec/addresses";

/** Parses an IP address into its gossip encoding of 4 or 16 bytes. */
export function parseHost(text: string): Uint8Array | undefined {
  const bytes = toMappedBytes(text);
  return bytes !== undefined && isIpv4(bytes) ? bytes.subarray(12) : bytes;
}

export function toHost(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join(".");
  return formatAddress(bytes.reduce((number, byte) => (number << 8n) | BigInt(byte), 0n));
}

/** Returns 16 bytes, with IPv4 addresses in IPv4-mapped form. */
export function toMappedBytes(text: string): Uint8Array | undefined {
  const address = parseAddress(text);
  if (address === undefined) return undefined;
  return Uint8Array.from({ length: 16 }, (_, position) =>
    Number((address >> BigInt(8 * (15 - position))) & 0xffn),
  );
}

function isIpv4(bytes: Uint8Array): boolean {
  return bytes.subarray(0, 12).every((byte, position) => byte === (position < 10 ? 0 : 0xff));
}
