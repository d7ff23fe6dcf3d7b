// The policies that steer the scheduler. They apply when a task is placed, so changing one moves no task.

import type { ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { type AffinityRule, formatAffinity, parseAffinity } from "../placement/affinity.ts";
import { findNodeAttribute, type NodeAttribute } from "../placement/node-attributes.ts";
import { definePolicy, namePolicy, type Policy, readPolicy } from "./policy.ts";
import { type Share, shareOrZeroType } from "./share-type.ts";
import { booleanType, choiceType } from "./types.ts";

export type Strategy = "spread" | "binpack" | "random";

const strategies: readonly Strategy[] = ["spread", "binpack", "random"];
const scheduledModes = ["replicated", "replicatedJob"] as const;

export const defaultStrategyPolicy: Policy<Strategy> = definePolicy({
  name: "strategy",
  title: "Strategy",
  summary: "placement strategy of the services that set none (default spread)",
  type: choiceType(strategies),
  default: "spread",
});

export const strategyPolicy: Policy<Strategy | "default"> = definePolicy({
  name: "strategy",
  title: "Strategy",
  summary: "how to choose a node: spread, binpack, random or default (the swarm's strategy)",
  type: { ...choiceType<Strategy | "default">([...strategies, "default"]), placeholder: "name" },
  default: "default",
  modes: scheduledModes,
});

export const affinityPolicy: Policy<readonly AffinityRule[]> = definePolicy<
  readonly AffinityRule[]
>({
  name: "affinity",
  title: "Affinity",
  summary:
    "place tasks with or away from services, images or nodes: service!=db*, node.labels.zone==~us-*",
  type: { placeholder: "rule", isList: true, parse: parseAffinity, format: formatAffinity },
  default: [],
  modes: scheduledModes,
  leaderFeature: "placement",
});

export const zoneMaxPolicy: Policy<Share> = definePolicy({
  name: "zone-max",
  title: "Zone Max",
  summary: "most tasks in one zone of the first --placement-pref (default 0: no limit)",
  type: shareOrZeroType,
  default: { amount: 0, isPercent: false },
  modes: scheduledModes,
  leaderFeature: "placement",
});

export const autoRebalancePolicy: Policy<boolean> = definePolicy({
  name: "auto-rebalance",
  title: "Auto Rebalance",
  summary: "rebalance the service once a new or returning node has been available for 5 minutes",
  type: booleanType,
  default: false,
  modes: ["replicated"],
});

export const placementPolicies: readonly Policy[] = [
  affinityPolicy,
  autoRebalancePolicy,
  strategyPolicy,
  zoneMaxPolicy,
];

/** Tasks without reservations never fill a node, so packing them would put them all on one. */
export function canBinpack({ resources }: TaskSpec): boolean {
  const { memoryBytes = 0, nanoCpus = 0 } = resources?.reservations ?? {};
  return memoryBytes + nanoCpus > 0;
}

/** Returns the attribute of the first placement preference, whose values are the service's zones. */
export function findZoneAttribute({ task }: ServiceSpec): NodeAttribute | undefined {
  const descriptor = task.placement?.preferences[0]?.spread?.spreadDescriptor ?? "";
  return /\.labels\./i.test(descriptor) ? findNodeAttribute(descriptor) : undefined;
}

/** Returns the most tasks that one zone may have. Infinity if there is no limit. */
export function findZoneLimit(spec: ServiceSpec): number {
  const { amount, isPercent } = readPolicy(zoneMaxPolicy, spec);
  if (amount === 0) return Number.POSITIVE_INFINITY;
  const wanted = spec.replicated?.replicas ?? spec.replicatedJob?.maxConcurrent ?? 0;
  return isPercent ? Math.ceil((wanted * amount) / 100) : amount;
}

/** `before` is undefined for a new service. */
export function findZoneProblem(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): string | undefined {
  const lacksZones = (one: ServiceSpec): boolean =>
    readPolicy(zoneMaxPolicy, one).amount > 0 && findZoneAttribute(one) === undefined;
  if (!lacksZones(spec) || (before !== undefined && lacksZones(before))) return undefined;
  return `${namePolicy(zoneMaxPolicy)} needs zones: add --placement-pref spread=node.labels.NAME`;
}
