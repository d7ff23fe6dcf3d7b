// Computes the replica count that one observation calls for, as Kubernetes' horizontal pod autoscaler does: total usage
// divided by the target usage of one replica. A replica with unknown usage is assumed to argue against a change.
import {
  type Autoscale,
  type AutoscaleMetric,
  type AutoscaleStatus,
  autoscaleTolerance,
  listAutoscaleMetrics,
  newAutoscaleRecord,
} from "@swarmkit/spec/autoscale";
import type { Observation } from "./observe.ts";

export interface Situation extends Observation {
  readonly autoscale: Autoscale;
  /** Within the policy's bounds. */
  readonly replicas: number;
  /** `unfinished` includes held updates. After a `failed` one, new replicas get the version that has failed. */
  readonly update: "none" | "unfinished" | "failed";
}

interface Demand {
  readonly replicas: number;
  /** The measurement behind the count. */
  readonly reason: string;
}

export interface Recommendation extends Demand {
  readonly status: AutoscaleStatus;
}

/** One step can double the replicas or add this many, whichever is more. */
const stepReplicas = 4;
/** Keeps a rounding error from adding a replica. */
const epsilon = 1e-9;

export const activeStatus: AutoscaleStatus = {
  state: "active",
  message: "the replica count fits the load",
};
const warmingStatus: AutoscaleStatus = { state: "waiting", message: newAutoscaleRecord.message };

export function recommend(situation: Situation): Recommendation {
  const { autoscale, measured, replicas, update } = situation;
  const hold = (status: AutoscaleStatus): Recommendation => ({ replicas, reason: "", status });
  const blind = findMissingMetrics(situation);
  if (measured.length === 0) return hold(blind ?? warmingStatus);
  const demand = listAutoscaleMetrics(autoscale)
    .map((metric) => findDemand(metric, situation))
    .reduce((highest, other) => (other.replicas > highest.replicas ? other : highest));
  if (demand.replicas > replicas) {
    const obstacle = findGrowthObstacle(situation);
    if (obstacle !== undefined)
      return hold({ state: "limited", message: `more replicas are needed, but ${obstacle}` });
    const ceiling = Math.min(autoscale.max, replicas + Math.max(replicas, stepReplicas));
    return {
      ...demand,
      replicas: Math.min(demand.replicas, ceiling),
      status: blind ?? warmingStatus,
    };
  }
  if (blind !== undefined) return hold(blind);
  const fewer = Math.max(demand.replicas, autoscale.min);
  if (fewer === replicas) return hold(measured.length < replicas ? warmingStatus : activeStatus);
  if (update === "none") return { ...demand, replicas: fewer, status: activeStatus };
  return hold({ state: "waiting", message: "not scaling down until the update has finished" });
}

function findDemand({ key, resource, title }: AutoscaleMetric, situation: Situation): Demand {
  const { autoscale, measured, replicas, warmingCount } = situation;
  const totalPercent = measured.reduce((sum, shares) => sum + shares[resource] * 100, 0);
  const meanPercent = Math.round(totalPercent / measured.length);
  const reason = `${title} usage is ${meanPercent}% of the reservation (target ${autoscale[key]}%)`;
  // The replicas needed if those that are warming up are idle, and if they are busy.
  const least = totalPercent / autoscale[key];
  const most = least + warmingCount * Math.max(1, least / measured.length);
  if (least > replicas * (1 + autoscaleTolerance))
    return { replicas: Math.ceil(least - epsilon), reason };
  if (most < replicas * (1 - autoscaleTolerance))
    return { replicas: Math.ceil(most - epsilon), reason };
  return { replicas, reason };
}

function findMissingMetrics({
  measured,
  missing: [reason],
}: Situation): AutoscaleStatus | undefined {
  if (reason === undefined) return undefined;
  const effect =
    measured.length === 0
      ? "holding the replica count because metrics are missing"
      : "not scaling down because some metrics are missing";
  return { state: "no-metrics", message: `${effect}: ${reason}` };
}

function findGrowthObstacle(situation: Situation): string | undefined {
  const { autoscale, measured, missing, replicas, unscheduledCount, update } = situation;
  if (replicas >= autoscale.max) return `the maximum is ${autoscale.max}`;
  if (unscheduledCount > 0) return "tasks are already waiting for a node";
  const isStable = measured.length + missing.length >= replicas;
  return update === "failed" && !isStable
    ? "the update has failed and not all tasks are stable"
    : undefined;
}
