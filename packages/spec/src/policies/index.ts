// Settings that are stored as labels, and their validation.
export { checkManagersSupport } from "../features/judge-features.ts";
export {
  checkClusterPolicies,
  checkNodePolicies,
  checkServicePolicies,
  findDiscardedLabels,
  findNewPolicies,
  policyTables,
} from "./check-policies.ts";
export {
  backupDirectoryPolicy,
  backupIntervalPolicy,
  backupKeepPolicy,
  clusterPolicies,
  defaultStickyVolumesPolicy,
  expiryGracePolicy,
  removeDownNodesPolicy,
  signatureKeysPolicy,
  unsignedPushesPolicy,
} from "./cluster-policies.ts";
export {
  cgroupnsPolicy,
  containerPolicies,
  devicesPolicy,
  ipcPolicy,
  loopbackPortsPolicy,
  networkModePolicy,
  type PullPolicy,
  pidPolicy,
  privilegedPolicy,
  pullPolicy,
  stopAfterPolicy,
  usernsPolicy,
  utsPolicy,
} from "./container-policies.ts";
export { type Defaults, defaultsPolicy, defaultsTable } from "./defaults.ts";
export { isCdiName } from "./devices-type.ts";
export { isLoopbackAddress, isSamePort } from "./loopback-ports-type.ts";
export {
  findUnawareManagers,
  hasVolumeIndex,
  listFeatures,
  pullsFirst,
  storesImages,
  supportsRouteOptions,
  supportsStateful,
} from "./mixed-managers.ts";
export {
  builtInFeatures,
  featureConstraint,
  featureLabel,
  hasFeature,
  isPermission,
  type NodeFeature,
  noProcessesConstraint,
  type Permission,
  parsePermissions,
  permissions,
} from "./node-features.ts";
export { drainDeadlinePolicy, moveVolumesPolicy, nodePolicies } from "./node-policies.ts";
export {
  isPolicySet,
  type Labeled,
  type LeaderFeature,
  leaderFeatures,
  type Policy,
  readPolicy,
  showPolicy,
  withPolicy,
} from "./policy.ts";
export { parsePublicKeys } from "./public-keys-type.ts";
export {
  maxUnavailablePolicy,
  replaceAfterPolicy,
  servicePolicies,
  stickyVolumesPolicy,
} from "./service-policies.ts";
export { findRequiredFeatures, readTaskPolicy, withTaskPolicies } from "./task-policies.ts";
export { durationOrNever } from "./types.ts";
