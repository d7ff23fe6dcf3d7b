// Autoscaling: the policy, and the record in which the leader reports its decisions.
export {
  type AutoscaleMetric,
  autoscaleOf,
  autoscaleTolerance,
  clampReplicas,
  findAutoscaleProblem,
  findManualScaling,
  listAutoscaleMetrics,
  withLiveReplicas,
} from "../policies/autoscale-policy.ts";
export type { Autoscale } from "../policies/autoscale-type.ts";
export {
  type AutoscaleRecord,
  type AutoscaleStatus,
  autoscaleRecords,
  describeAutoscaleChange,
  describeLastScaling,
  isAutoscaleProblem,
  newAutoscaleRecord,
} from "./records.ts";
