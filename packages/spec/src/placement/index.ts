// Where tasks run: the reasons why they wait, and the policies that steer the scheduler.

export { usesNetworkPlugin } from "../networks.ts";
export { compilePattern } from "../patterns/pattern.ts";
export {
  affinityPolicy,
  autoRebalancePolicy,
  canBinpack,
  defaultStrategyPolicy,
  findZoneAttribute,
  findZoneLimit,
  type Strategy,
  strategyPolicy,
  zoneMaxPolicy,
} from "../policies/placement-policies.ts";
export { type AffinityRule, listImageNames } from "./affinity.ts";
export { type Condition, splitCondition } from "./condition.ts";
export { adviseOnFullNetwork, formatFullNetworks, fullNetworksIn } from "./full-networks.ts";
export { findHookOwner, isImageMatched, isMatched } from "./match-service.ts";
export type { NodeAttribute } from "./node-attributes.ts";
export {
  adviseOnEarlierRelease,
  adviseOnReason,
  diagnoses,
  formatNoNode,
  formatReason,
  hasDiagnosis,
  hasReason,
  joinReasons,
  nameReason,
  parseReasons,
  type ReasonCode,
  suggestsNode,
  type WaitReason,
} from "./reasons.ts";
export {
  localVolumesObstacle,
  newRebalance,
  type RebalanceRecord,
  rebalancedServicesMax,
  rebalanceRecords,
} from "./records.ts";
