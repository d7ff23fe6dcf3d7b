// Where tasks run: the reasons why they wait, and the policies that steer the scheduler.
export { adviseOnFullNetwork, formatFullNetworks, fullNetworksIn } from "./full-networks.ts";
export {
  adviseOnReason,
  diagnoses,
  formatNoNode,
  formatReason,
  hasDiagnosis,
  isWithoutNode,
  joinReasons,
  parseReasons,
  type ReasonCode,
  suggestsNode,
  type WaitReason,
} from "./reasons.ts";
