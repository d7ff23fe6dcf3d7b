export { backOffDelayMs } from "./back-off.ts";
export { decodeBase64, encodeBase64 } from "./base64.ts";
export { checkClusterSpec } from "./checks/cluster-spec.ts";
export { checkContainerChange } from "./checks/container-change.ts";
export { publishedPortKey } from "./checks/endpoint-spec.ts";
export { checkNetworkSpec } from "./checks/network-spec.ts";
export {
  checkConfigSpec,
  checkSecretSpec,
  configBytesLimit,
  secretBytesLimit,
} from "./checks/secret-and-config-spec.ts";
export { checkServiceSpec } from "./checks/service-spec.ts";
export { checkVolumeSpec } from "./checks/volume-spec.ts";
export { meetsConstraints, nodeMatches, parseConstraints } from "./constraint.ts";
export { fromDuration, toDuration } from "./duration.ts";
export { isEqual } from "./equal.ts";
export { expiryGraceLabel, expiryGraceOf } from "./expiry-grace.ts";
export { forceDemotionLabel, isDemotionForced, withoutForcedDemotion } from "./force-demotion.ts";
export { lacksCommand } from "./health-check.ts";
export { findHostNameFault } from "./host-name.ts";
export {
  defaultRegistry,
  formatImageName,
  type ImageName,
  isSameTag,
  parseImageName,
  shortenImageName,
} from "./image-name.ts";
export { findLeadingZero, networkOf, parseAddress } from "./ip-address.ts";
export { isCurrent, isOfThisRun, isWanted, mayBeRunning, wantedTaskStates } from "./liveness.ts";
export { doesTakeCallers, withMeshCallers } from "./mesh-callers.ts";
export {
  driverOf,
  ingressName,
  isIngress,
  isLocal,
  isPredefined,
  needsIngress,
  overlayDriver,
  predefinedLabel,
  vxlanIdsOption,
  wantedNetworks,
} from "./networks.ts";
export { completionsOf, concurrencyOf, replicasOf } from "./replicas.ts";
export {
  restartAttemptsMax,
  restartCondition,
  restartDelay,
  restartWindow,
} from "./restart-policy.ts";
export { runtimeName } from "./runtime-name.ts";
export {
  defaultPlacement,
  defaultRestartPolicy,
  defaultStopGracePeriodMs,
  defaultUpdateConfig,
  defaultUpdateMonitorMs,
  insertDefaults,
} from "./service-defaults.ts";
export { isGlobal, isJob, modeOf, type ServiceMode } from "./service-mode.ts";
export { isStopped, toStarted, toStopped } from "./stopped.ts";
export {
  doSubnetsOverlap,
  formatIpv4,
  formatSubnet,
  isInSubnet,
  parseIpv4,
  parseSubnet,
  type Subnet,
  subnetAt,
  usableRange,
} from "./subnet.ts";
export { isOnNode } from "./task-assignment.ts";
export { isTaskDirty } from "./task-dirty.ts";
export { compareSlots, compareText, countOwn, countTasks, type TaskCounts } from "./task-lists.ts";
export { taskName } from "./task-name.ts";
export { compareTaskStates, engineShutdownMessage, isTerminal, taskStates } from "./task-state.ts";
export { formatTmpfsOptions, parseTmpfsOptions } from "./tmpfs-options.ts";
export { isUpdatePaused, isUpdateUnderWay } from "./update-state.ts";
