// The autoscale policy, and the rules that leave a service's replica count to the autoscaler.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { isStopped, toStarted } from "../stopped.ts";
import { type Autoscale, autoscaleType } from "./autoscale-type.ts";
import { isCronJob } from "./cron-policies.ts";
import { definePolicy, isPolicySet, namePolicy, type Policy, readPolicy } from "./policy.ts";

export const autoscalePolicy: Policy<Autoscale | "off"> = definePolicy<Autoscale | "off">({
  name: "autoscale",
  title: "Autoscale",
  summary:
    "scale to keep cpu or memory usage at a percentage of the reservation: min=2,max=10,cpu=70",
  type: autoscaleType,
  default: "off",
  modes: ["replicated"],
  leaderFeature: "autoscale",
});

/** Usage within this fraction of the target changes nothing. */
export const autoscaleTolerance = 0.1;

export interface AutoscaleMetric {
  readonly key: "cpu" | "memory";
  readonly title: string;
  readonly resource: "nanoCpus" | "memoryBytes";
}

const metrics: readonly AutoscaleMetric[] = [
  { key: "cpu", title: "CPU", resource: "nanoCpus" },
  { key: "memory", title: "memory", resource: "memoryBytes" },
];

export function listAutoscaleMetrics(autoscale: Autoscale): readonly AutoscaleMetric[] {
  return metrics.filter(({ key }) => autoscale[key] > 0);
}

/** Undefined if the service does not autoscale, which a stopped one never does. */
export function autoscaleOf(spec: ServiceSpec): Autoscale | undefined {
  const value = readPolicy(autoscalePolicy, spec);
  if (value === "off" || spec.replicated === undefined) return undefined;
  return isCronJob(spec) || isStopped(spec) ? undefined : value;
}

export function clampReplicas({ max, min }: Autoscale, replicas: number): number {
  return Math.min(max, Math.max(min, replicas));
}

/** If `spec` autoscales, gives it the replica count of `live`, within its bounds. `live` is undefined for a new service. */
export function withLiveReplicas(spec: ServiceSpec, live: ServiceSpec | undefined): ServiceSpec {
  const autoscale = autoscaleOf(spec);
  if (autoscale === undefined) return spec;
  const current = (live && toStarted(live).replicated) ?? spec.replicated;
  const replicas = clampReplicas(autoscale, current?.replicas ?? 0);
  return { ...spec, replicated: { ...spec.replicated, replicas } };
}

/** Explains why the replica count that `spec` asks for would not be applied. Undefined if it would be. */
export function findManualScaling(
  spec: ServiceSpec,
  live: ServiceSpec | undefined,
): string | undefined {
  // Clients send the current count, or 1 for a new service, when the user has given none.
  const accepted = [
    live?.replicated?.replicas ?? 1,
    withLiveReplicas(spec, live).replicated?.replicas,
  ];
  if (accepted.includes(spec.replicated?.replicas)) return undefined;
  const what = `the replica count of service ${spec.annotations.name} is set by ${namePolicy(autoscalePolicy)}`;
  return `${what}: change its min and max, or turn it off with --autoscale off`;
}

/** A problem that `before` already has is not reported, so that it does not block other updates. */
export function findAutoscaleProblem(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): string | undefined {
  const problem = findProblem(spec);
  if (problem === undefined || problem === (before && findProblem(before))) return undefined;
  return `${namePolicy(autoscalePolicy)} ${problem}`;
}

function findProblem(spec: ServiceSpec): string | undefined {
  if (isCronJob(spec) && isPolicySet(autoscalePolicy, spec))
    return "does not apply to a cron job: remove it";
  const autoscale = autoscaleOf(spec);
  if (autoscale === undefined) return undefined;
  const { limits, reservations } = spec.task.resources ?? {};
  for (const { key, resource, title } of listAutoscaleMetrics(autoscale)) {
    const reserved = reservations?.[resource] ?? 0;
    if (reserved === 0) {
      return `needs a ${title} reservation: add --reserve-${key}, or deploy.resources.reservations in a Compose file`;
    }
    const threshold = (reserved * autoscale[key] * (1 + autoscaleTolerance)) / 100;
    if (threshold >= (limits?.[resource] || Number.POSITIVE_INFINITY)) {
      return `could never add replicas, because the ${title} limit is not more than 10% above the target: lower the target or raise the limit`;
    }
  }
  return undefined;
}
