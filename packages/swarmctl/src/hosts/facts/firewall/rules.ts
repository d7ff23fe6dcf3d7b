// The model that ufw and firewalld share: an ordered list of rules, in which the first match decides.
import { doBlocksOverlap, parseAddress, parseAddressBlock } from "@swarmkit/spec/addresses";

type Block = NonNullable<ReturnType<typeof parseAddressBlock>>;

/** An address of the host. Both fields are undefined if the host did not report its addresses. */
export interface LocalInterface {
  readonly name?: string | undefined;
  /** The interface's subnet, with the host's own address as `base`. */
  readonly network?: Block | undefined;
}

export interface Rule {
  readonly allows: boolean;
  /** Ports or ranges, such as `4242`, `4000:5000` or `4000-5000`. Undefined means all ports. */
  readonly ports?: readonly string[] | undefined;
  readonly protocol?: string | undefined;
  /** An address, a subnet, or something that cannot be resolved here, such as an ipset. Undefined means any. */
  readonly source?: string | undefined;
  readonly destination?: string | undefined;
}

/** The rules for traffic that arrives at one address. */
export interface RuleSet {
  readonly local: LocalInterface;
  readonly rules: readonly Rule[];
  readonly allowsByDefault: boolean;
  readonly zone?: string | undefined;
}

const addressBits = 128;
/** Clouds assign a /32 or /128, but neighboring hosts are still within a /24 or /64. The values are in 128-bit form. */
const prefixBitsMax = { ipv4: 120, ipv6: 64 } as const;
export const containerBridge: RegExp = /^(docker0|docker_gwbridge|br-[0-9a-f]{12})$/;

/** Parses the output of `ip -o addr`. */
export function readInterfaces(lines: readonly string[]): readonly LocalInterface[] {
  const interfaces = lines.flatMap((line) => {
    const [, name, address = ""] = /^\d+:\s+(\S+)\s+inet6?\s+(\S+)/.exec(line) ?? [];
    const block = parseBlock(address);
    if (name === undefined || block === undefined || containerBridge.test(name)) return [];
    const widest = isIpv4(block) ? prefixBitsMax.ipv4 : prefixBitsMax.ipv6;
    return [{ name, network: { ...block, prefixBits: Math.min(block.prefixBits, widest) } }];
  });
  return interfaces.length > 0 ? interfaces : [{}];
}

export function hasVersion({ network }: LocalInterface, version: 4 | 6): boolean {
  return network === undefined || isIpv4(network) === (version === 4);
}

/** Whether other nodes can reach a port such as `4242/tcp`. */
export function isOpen({ allowsByDefault, local, rules }: RuleSet, port: string): boolean {
  const first = rules.find(
    (rule) => hasPort(rule, port) && isForHost(rule, local) && isForNodes(rule, local),
  );
  return first?.allows ?? allowsByDefault;
}

/** Whether one address can reach a port. An address that is not an IP address counts as admitted, since no rule can name it. */
export function admits(ruleSets: readonly RuleSet[], address: string, port: string): boolean {
  const base = parseAddress(address);
  if (base === undefined) return true;
  const peer = { base, prefixBits: addressBits };
  const family = ruleSets.filter(({ local }) => hasVersion(local, isIpv4(peer) ? 4 : 6));
  const near = family.filter(({ local }) => local.network && doBlocksOverlap(local.network, peer));
  const isFromPeer = ({ source }: Rule): boolean =>
    source === undefined || doBlocksOverlap(parseBlock(source) ?? peer, peer);
  return (near.length > 0 ? near : family).every(
    ({ allowsByDefault, local, rules }) =>
      rules.find((rule) => hasPort(rule, port) && isForHost(rule, local) && isFromPeer(rule))
        ?.allows ?? allowsByDefault,
  );
}

/** Whether a rule names the port, to allow or to deny it. */
export function hasRuleFor({ rules }: RuleSet, port: string): boolean {
  return rules.some((rule) => rule.ports !== undefined && hasPort(rule, port));
}

function hasPort({ ports, protocol }: Rule, port: string): boolean {
  const [number, wanted] = port.split("/");
  const holdsNumber = (range: string): boolean => {
    const [first, last = first] = range.split(/[:-]/);
    return Number(first) <= Number(number) && Number(number) <= Number(last);
  };
  return (protocol ?? wanted) === wanted && (ports?.some(holdsNumber) ?? true);
}

function isForHost({ allows, destination }: Rule, { network }: LocalInterface): boolean {
  if (destination === undefined) return true;
  const block = parseBlock(destination);
  if (block === undefined || network === undefined) return allows;
  return doBlocksOverlap(block, { base: network.base, prefixBits: addressBits });
}

/**
 * The other nodes' addresses are unknown. A rule that opens a swarm port by number is assumed to apply to them,
 * whatever its source. A rule that opens all ports must cover some of the host's subnet, and a deny rule must cover all
 * of it.
 */
function isForNodes({ allows, ports, source }: Rule, { network }: LocalInterface): boolean {
  if (source === undefined || (allows && ports !== undefined)) return true;
  const block = parseBlock(source);
  if (block === undefined) return allows;
  if (network === undefined) return allows && block.prefixBits < addressBits;
  return doBlocksOverlap(block, network) && (allows || block.prefixBits <= network.prefixBits);
}

function parseBlock(text: string): Block | undefined {
  const base = parseAddress(text);
  return base === undefined ? parseAddressBlock(text) : { base, prefixBits: addressBits };
}

function isIpv4({ base }: Block): boolean {
  return base >> 32n === 0xffffn;
}
