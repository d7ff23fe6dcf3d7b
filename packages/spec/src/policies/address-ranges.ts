// Addresses and CIDR ranges, as allow lists and the list of trusted proxies name them.
import { findLeadingZero, formatAddress, parseAddressBlock } from "../ip-address.ts";
import { accept, type Parsed, refuse } from "../parse/parsed.ts";

const remedy = "use an address or a range, such as 203.0.113.7, 10.0.0.0/8 or 2001:db8::/32";

/** Returns the canonical text. A single address has no prefix length. */
export function parseAddressRange(text: string): Parsed<string> {
  const block = parseAddressBlock(
    text.includes("/") ? text : `${text}/${text.includes(":") ? 128 : 32}`,
  );
  if (block === undefined) return refuse(findLeadingZero(text) ?? "it is not an address", remedy);
  const hostBits = BigInt(128 - block.prefixBits);
  const first = (block.base >> hostBits) << hostBits;
  const address = formatAddress(first);
  if (hostBits === 0n) return accept(address);
  const range = `${address}/${block.prefixBits - (address.includes(":") ? 0 : 96)}`;
  // `ip address` shows a host's address in this form, and copying it would admit the whole subnet.
  if (first === block.base) return accept(range);
  return refuse("it is not the start of its range", `use ${range}, or omit the prefix length`);
}
