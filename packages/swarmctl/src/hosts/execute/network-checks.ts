// Checks the hosts' planned network settings against those of the swarm.
import type { Node } from "@swarmkit/proto/types";
import {
  addressPoolPolicy,
  addressPoolsOf,
  encryptsNetworks,
  hasAddressPools,
  subnetSizePolicy,
} from "@swarmkit/spec/overlay";
import type { CommandContext } from "../../cli/command/context.ts";
import { explainPublicPaths, type NamedPath } from "../../format/explain-public-paths.ts";
import { toPrintable } from "../../format/printable.ts";
import { findHostPublicPath } from "../facts/public-path.ts";
import type { HostPlan, UpPlan } from "../up/plan.ts";
import type { Obstacle } from "../up/preflight.ts";
import { readSettings } from "../up/settings-file.ts";
import { orWarn } from "./release-checks.ts";
import type { SwarmAccess } from "./swarm-access.ts";

export interface NetworkPlan {
  readonly plan: UpPlan;
  /** The swarm's current nodes. */
  readonly nodes: readonly Node[];
  readonly swarm: SwarmAccess;
}

const poolSettings = [addressPoolPolicy.name, subnetSizePolicy.name];
const ignoredPool = {
  what: "the address pool has no effect",
  why: "that setting applies only when a swarm is initialized",
  remedy: "omit it, and run 'swarmctl cluster update --default-addr-pool RANGE' to change the pool",
};

/** Warns of a public data path without encryption, and of address pools that have no effect. Restarts no node for those. */
export async function checkNetworks(
  context: CommandContext,
  { nodes, plan, swarm }: NetworkPlan,
): Promise<readonly Obstacle[]> {
  const joining = plan.hosts.filter(({ host }) => host.facts.certificate === undefined);
  // A single node sends no overlay traffic.
  const isAlone = Math.max(plan.hosts.length, nodes.length + joining.length) < 2;
  const warning = explainPublicPaths(isAlone ? [] : plan.hosts.flatMap(findPublicPaths));
  const pooled = plan.hosts.filter(({ settings }) =>
    poolSettings.some((name) => readSettings(settings.added).has(name)),
  );
  if (warning === undefined && pooled.length === 0) return [];
  const cluster = nodes.length === 0 ? undefined : await orWarn(context, swarm.loadCluster());
  if (warning !== undefined && !encryptsNetworks(cluster?.spec))
    context.tell(`Warning: ${toPrintable(`${warning.why}; ${warning.remedy}`)}\n`);
  if (cluster === undefined) return [];
  const ignored = pooled.filter((host) => !hasAddressPools(addressPoolsOf(cluster), toPools(host)));
  const members = ignored.filter((host) => !joining.includes(host));
  const { what, why, remedy } = ignoredPool;
  // A new host may have the setting from the inventory with which the swarm was created.
  if (ignored.length > 0 && members.length === 0)
    context.tell(`Warning: ${what}: ${why}; ${remedy}\n`);
  return members.map(({ host }) => ({ host: host.wanted.name, ...ignoredPool }));
}

function findPublicPaths({ host, settings }: HostPlan): readonly NamedPath[] {
  const read = (name: string): string | undefined => readSettings(settings.lines).get(name)?.at(-1);
  if (["process", "fake"].includes(read("executor") ?? "")) return [];
  const advertised = read("advertise-remote-api")?.replace(/^\[|\]?:\d+$/g, "");
  const chosen = read("data-path-addr") ?? advertised ?? host.address;
  const named = host.facts.addresses?.find((own) => own.interface === chosen);
  const path = findHostPublicPath(host.facts, named?.address ?? chosen);
  return path === undefined ? [] : [{ ...path, name: host.wanted.name }];
}

function toPools({ settings }: HostPlan): ReturnType<typeof addressPoolsOf> {
  const all = readSettings(settings.lines);
  const pools = addressPoolPolicy.type.parse(all.get(addressPoolPolicy.name)?.join(",") ?? "");
  return {
    defaultAddressPool: pools.ok ? pools.value : [],
    subnetSize: Number(all.get(subnetSizePolicy.name)?.at(-1) ?? 0),
  };
}
