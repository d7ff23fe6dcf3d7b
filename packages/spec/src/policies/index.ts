// Settings that are stored as labels, and their validation.
export {
  checkClusterPolicies,
  checkNodePolicies,
  checkServicePolicies,
  findNewPolicies,
  policyTables,
} from "./check-policies.ts";
export {
  backupDirectoryPolicy,
  backupIntervalPolicy,
  backupKeepPolicy,
  clusterPolicies,
  expiryGracePolicy,
  removeDownNodesPolicy,
} from "./cluster-policies.ts";
export {
  checkManagersSupport,
  findUnawareManagers,
  statefulFeature,
  supportsStateful,
} from "./mixed-managers.ts";
export { drainDeadlinePolicy, moveVolumesPolicy, nodePolicies } from "./node-policies.ts";
export { type Labeled, type Policy, readPolicy, showPolicy, withPolicy } from "./policy.ts";
export {
  maxUnavailablePolicy,
  replaceAfterPolicy,
  servicePolicies,
  stickyVolumesPolicy,
} from "./service-policies.ts";
