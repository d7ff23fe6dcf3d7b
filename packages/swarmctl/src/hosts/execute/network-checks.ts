// Checks the hosts' planned network settings against those of the swarm.

import type { Node } from "@swarmkit/proto/types";
import { parseSubnet } from "@swarmkit/spec";
import { reportTextOf } from "@swarmkit/spec/floating-ip";
import {
  type AddressPools,
  addressPoolPolicy,
  addressPoolsOf,
  encryptsNetworks,
  findPoolFault,
  findPoolOverlap,
  type HostNetwork,
  hasAddressPools,
  subnetSizePolicy,
} from "@swarmkit/spec/overlay";
import { formatAdvice } from "@swarmkit/spec/text";
import { formatError } from "../../base/errors.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import { explainPublicPaths, type NamedPath } from "../../format/networks/explain-public-paths.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { addressOf, checkFirewall, checkVrrp, openPorts } from "../doctor/check-firewall.ts";
import { findHostPublicPath } from "../facts/public-path.ts";
import type { Settings } from "../up/desired-host.ts";
import type { HostPlan, UpPlan } from "../up/plan.ts";
import { findDataPath } from "../up/plan-settings.ts";
import type { Obstacle } from "../up/preflight.ts";
import { readSettings } from "../up/settings-file.ts";
import { isManager } from "../up/swarm-node.ts";
import { orWarn } from "./release-checks.ts";
import type { SwarmAccess } from "./swarm-access.ts";

export interface NetworkPlan {
  readonly plan: UpPlan;
  /** The swarm's current nodes. */
  readonly nodes: readonly Node[];
  readonly swarm: SwarmAccess;
}

const ignoredPool = {
  what: "the address pool has no effect",
  why: "that setting applies only when a swarm is initialized",
  remedy: "omit it, and run 'swarmctl cluster update --default-addr-pool RANGE' to change the pool",
};

const openTunnelFirst =
  "in each host's firewall, allow 51821/udp from the other nodes, and 789/udp and 790/udp on the interface sk-wg, then ";

/** Warns of a public data path without encryption, and refuses address pools that would have no effect. */
export async function checkNetworks(
  context: CommandContext,
  { nodes, plan, swarm }: NetworkPlan,
): Promise<readonly Obstacle[]> {
  const blocked = nodes.some(reportTextOf) ? plan.hosts.flatMap(findVrrpObstacles) : [];
  if (blocked.length > 0) return blocked;
  const joining = plan.hosts.filter(({ host }) => host.facts.certificate === undefined);
  // A single node sends no overlay traffic.
  const isAlone = Math.max(plan.hosts.length, nodes.length + joining.length) < 2;
  const warning = explainPublicPaths(isAlone ? [] : plan.hosts.flatMap(findPublicPaths));
  if (warning === undefined && plan.pools.size === 0) return [];
  const exists = nodes.length > 0 || plan.kit !== undefined;
  const cluster = exists ? await orWarn(context, swarm.loadCluster()) : undefined;
  const isClosed = ({ host }: HostPlan) => host.facts.firewall && !host.hasTunnelRule;
  const first = plan.hosts.some(isClosed) ? openTunnelFirst : "";
  if (warning !== undefined && !encryptsNetworks(cluster?.spec))
    context.tell(
      `Warning: ${formatAdvice({ cause: warning.why, remedy: first + warning.remedy })}\n`,
    );
  const wanted = toPools(plan.pools);
  const host = plan.hosts[0]?.host.wanted.name ?? swarm.name;
  if (cluster === undefined) {
    const pools = addressPoolsOf(wanted);
    const networks = wanted.defaultAddressPool.length > 0 ? plan.hosts.flatMap(listNetworks) : [];
    const fault = findPoolFault(pools) ?? findPoolOverlap(pools, networks);
    return fault ? [{ host, what: "cannot initialize the swarm", ...fault }] : [];
  }
  // An inventory may still have the pools with which the swarm was created.
  const known = [addressPoolsOf(cluster), cluster];
  if (known.some((pools) => hasAddressPools(pools, wanted))) return [];
  return [{ host, ...ignoredPool }];
}

/** The swarm's settings are unknown until it is restored, and no network setting should delay that. */
export async function checkRestoredNetworks(
  context: CommandContext,
  { plan, swarm }: Omit<NetworkPlan, "nodes">,
): Promise<void> {
  for (const { what, why, remedy } of await checkNetworks(context, { nodes: [], plan, swarm }))
    context.tell(`${formatError("Warning", { what, why, remedy })}\n`);
}

/** Prints the commands that open the hosts' firewalls. */
export function warnOfFirewalls(
  { tell }: CommandContext,
  { nodes, plan }: Omit<NetworkPlan, "swarm">,
): void {
  const addresses = new Set([
    ...plan.hosts.map(({ host }) => host.address),
    ...nodes.map(addressOf),
  ]);
  for (const { host, role, settings } of plan.hosts) {
    const { name } = host.wanted;
    const findings = checkFirewall(host.facts, {
      isManager: role === "manager",
      peers: [...addresses].filter((address) => address !== "" && address !== host.address),
      settings: readSettings(settings.lines),
    });
    for (const { what, why, remedy } of findings)
      tell(`Warning: ${name}: ${what}, so ${why}. Run this on ${name}:\n  ${remedy}\n`);
  }
  tell(describeUnlistedFirewalls({ nodes, plan }));
}

/** The nodes that are not among the hosts cannot be inspected, but probably have the same firewall as the new ones. */
function describeUnlistedFirewalls({ nodes, plan }: Omit<NetworkPlan, "swarm">): string {
  const joining = plan.hosts.filter(({ membership }) => membership === "join");
  const facts = joining.find(({ host }) => host.facts.firewall)?.host.facts;
  if (facts?.firewall === undefined) return "";
  const { program } = facts.firewall;
  const sources = joining.map(({ host }) => host.address);
  const listed = new Set(plan.hosts.map(({ host }) => host.facts.certificate?.nodeId));
  const unlisted = nodes.filter(({ id }) => !listed.has(id));
  return [...Map.groupBy(unlisted, isManager)]
    .map(([areManagers, alike]) => {
      const names = toPrintable(nameSome(alike.map(nodeName)));
      const ports = areManagers ? ["4242/tcp", "4789/udp"] : ["4789/udp"];
      return `Note: cannot check the firewall of ${names}. If ${program} is active there, ${program === "ufw" ? "list every node (this host with --local) and add --prepare-hosts, or " : ""}run this on ${names}:\n  ${openPorts(facts, ports, sources)}\n`;
    })
    .join("");
}

/** A new candidate that receives no VRRP would break a floating IP that works. */
function findVrrpObstacles({ host, installsKeepalived, membership }: HostPlan): Obstacle[] {
  const isNew = installsKeepalived || (membership === "join" && !host.lacksKeepalived);
  return isNew
    ? checkVrrp(host.facts)
        .filter(({ weight }) => weight !== "note")
        .map((it) => ({ ...it, host: host.wanted.name }))
    : [];
}

function findPublicPaths({ host, settings }: HostPlan): readonly NamedPath[] {
  const executor = readSettings(settings.lines).get("executor")?.at(-1);
  if (["process", "fake"].includes(executor ?? "")) return [];
  const path = findHostPublicPath(host.facts, findDataPath(host));
  return path === undefined ? [] : [{ ...path, name: host.wanted.name }];
}

function listNetworks({ host }: HostPlan): readonly HostNetwork[] {
  return (host.facts.addresses ?? [])
    .flatMap(({ cidr = "" }) => parseSubnet(cidr) ?? [])
    .map((subnet) => ({ host: host.wanted.name, subnet }));
}

function toPools(settings: Settings): AddressPools {
  const pools = addressPoolPolicy.type.parse(settings.get(addressPoolPolicy.name)?.join(",") ?? "");
  return {
    defaultAddressPool: pools.ok ? pools.value : [],
    subnetSize: Number(settings.get(subnetSizePolicy.name)?.at(-1) ?? 0),
  };
}
