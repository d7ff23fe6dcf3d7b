// The host's policy routing rules (`ip rule`). They come before the rules of other programs and select only swarmd's own
// traffic. Everything else continues to the host's rules, so Tailscale, wg-quick and source routing keep working.
import { encryptedPort } from "@swarmkit/spec/overlay";
import { ipsecMark } from "./ipsec.ts";
import { meshLink, meshMarks } from "./mesh-rules.ts";

/** Routing table IDs in the host namespace. */
export const routeTables = { mesh: 29_547, tunnel: 29_550 } as const;

/** A rule in the output of `ip -json rule`. */
export interface ShownRule {
  readonly priority: number;
  readonly table?: string;
  readonly protocol?: string;
  readonly iif?: string;
  readonly fwmark?: string;
  readonly goto?: number;
}

export interface WantedRouting {
  /** Replies of tasks are routed back into the routing mesh. */
  readonly hasMesh: boolean;
  /** Encrypted networks are routed into WireGuard. */
  readonly hasTunnel: boolean;
}

/** Tags the rules as swarmd's. iproute2 has no name for this number. */
const protocol = "83";
/** The first priority of the block, unless another program has a rule there or before it. */
const usualPriority = 997;
const blockLength = 5;

const tunnelRule = `ipproto udp dport ${encryptedPort} lookup ${routeTables.tunnel}`;
const meshRule = `fwmark ${meshMarks.throughHost}/${meshMarks.throughHost} lookup ${routeTables.mesh}`;
/** These packets have the mesh's bit in their mark too, but must not enter the mesh. */
const fromMesh = `iif ${meshLink.host.iface}`;
const forIpsec = `fwmark 0x${ipsecMark.toString(16)}`;

/** Lines for `ip -batch`. New rules are added before old ones are deleted, so no packet is misrouted in between. */
export function changeRoutingRules(
  shown: readonly ShownRule[],
  { hasMesh, hasTunnel }: WantedRouting,
): readonly string[] {
  const first = choosePriority(shown.filter((rule) => toOwnRule(rule) === undefined));
  const end = first + blockLength - 1;
  const mesh = [
    `pref ${end} nop`,
    `pref ${first + 1} ${forIpsec} goto ${end}`,
    `pref ${first + 2} ${fromMesh} goto ${end}`,
    `pref ${first + 3} ${meshRule}`,
  ];
  const wanted = [...(hasMesh ? mesh : []), ...(hasTunnel ? [`pref ${first} ${tunnelRule}`] : [])];
  const tagged = wanted.map((rule) => `${rule} protocol ${protocol}`);
  const present = shown.flatMap((rule) => toOwnRule(rule) ?? []);
  const obsolete = present.filter((rule) => !tagged.includes(rule));
  // The mesh rule must never exist without the rules that skip it.
  const ordered = Map.groupBy(obsolete, (rule) => rule.includes(meshRule));
  return [
    ...tagged.filter((rule) => !present.includes(rule)).map((rule) => `rule add ${rule}`),
    ...[true, false].flatMap((key) => ordered.get(key) ?? []).map((rule) => `rule del ${rule}`),
  ];
}

/**
 * Linux puts a rule without a priority, such as wg-quick's, before all others, so the block has to move ahead of it. The
 * block always stays behind the rule for local addresses.
 */
function choosePriority(foreign: readonly ShownRule[]): number {
  const early = foreign.filter(({ priority }) => priority < usualPriority + blockLength);
  const local = early.findLast(({ table }) => table === "local")?.priority ?? 0;
  const next = early.find(({ priority }) => priority > local + blockLength);
  return next === undefined ? usualPriority : next.priority - blockLength;
}

/** Returns the rule in the syntax that added it, or undefined if it belongs to another program. */
function toOwnRule(rule: ShownRule): string | undefined {
  const { fwmark, goto, iif, priority, table } = rule;
  const selector = iif === undefined ? `fwmark ${fwmark}` : `iif ${iif}`;
  const isTagged = rule.protocol === protocol;
  const toLine = (body: string): string =>
    `pref ${priority} ${body}${isTagged ? ` protocol ${protocol}` : ""}`;
  if (table === String(routeTables.tunnel)) return toLine(tunnelRule);
  if (table === String(routeTables.mesh)) return toLine(meshRule);
  if (isTagged) return toLine(goto === undefined ? "nop" : `${selector} goto ${goto}`);
  // Earlier releases ended the lookup at the main table.
  const isLegacy = [`997 ${forIpsec}`, `999 ${fromMesh}`].includes(`${priority} ${selector}`);
  return isLegacy && table === "main" ? toLine(`${selector} lookup main`) : undefined;
}
