// Conversions between an endpoint's IP address, its CIDR form and its MAC.

/** Strips the prefix length from an address. */
export function bare(address: string): string {
  const end = address.indexOf("/");
  return end === -1 ? address : address.slice(0, end);
}

/** Derives the MAC from an IPv4 address as Docker does, so no ARP request is needed. */
export function macOf(address: string): string {
  const octets = bare(address).split(".").map(Number);
  return ["02", "42", ...octets.map((octet) => octet.toString(16).padStart(2, "0"))].join(":");
}

/** The inverse of `macOf`. Returns undefined for any other MAC. */
export function addressOf(mac: string): string | undefined {
  const octets = /^02:42:(..):(..):(..):(..)$/.exec(mac)?.slice(1);
  return octets?.map((octet) => Number.parseInt(octet, 16)).join(".");
}
