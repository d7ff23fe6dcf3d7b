// The policies that change the swarm's default address pools. swarmd's flags of the same names share their syntax.
import { findLeadingZero } from "../ip-address.ts";
import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import { doSubnetsOverlap, formatSubnet, parseSubnet } from "../subnet.ts";
import { definePolicy, type Policy } from "./policy.ts";
import { listType } from "./types.ts";

/** As in Docker. A smaller subnet has no room for a task beside its gateway, a node and a virtual IP. */
const prefixBitsMax = 29;
const prefixBitsMin = 8;
const reservedRanges = ["0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3"];

function parsePool(text: string): Parsed<string> {
  const remedy = `use a range of /${prefixBitsMax} or larger, such as 10.200.0.0/16`;
  const pool = text.includes("/") ? parseSubnet(text) : undefined;
  if (pool === undefined) return refuse(findLeadingZero(text) ?? "it is not an IPv4 range", remedy);
  if (pool.prefixBits > prefixBitsMax) return refuse("the range is too small", remedy);
  const reserved = reservedRanges.find((range) =>
    doSubnetsOverlap(parseSubnet(range) ?? pool, pool),
  );
  if (reserved !== undefined) return refuse(`it overlaps the reserved range ${reserved}`, remedy);
  return accept(formatSubnet(pool));
}

/** The empty text and 0 stand for no value. */
function parseSubnetSize(text: string): Parsed<number> {
  if (text === "") return accept(0);
  const bits = /^\d{1,2}$/.test(text) ? Number(text) : 0;
  if (bits >= prefixBitsMin && bits <= prefixBitsMax) return accept(bits);
  return refuse("it is not a usable prefix length", `use ${prefixBitsMin} to ${prefixBitsMax}`);
}

export const addressPoolPolicy: Policy<readonly string[]> = definePolicy({
  name: "default-addr-pool",
  title: "Default Address Pool",
  summary: "ranges from which new networks get their subnets (default 10.0.0.0/8)",
  type: listType("range", parsePool, String),
  default: [],
});

export const subnetSizePolicy: Policy<number> = definePolicy({
  name: "default-addr-pool-mask-length",
  title: "Subnet Size",
  summary: "prefix length of the subnets from the default address pool (default 24)",
  type: {
    placeholder: "bits",
    parse: parseSubnetSize,
    format: (bits) => (bits === 0 ? "" : String(bits)),
  },
  default: 0,
});
