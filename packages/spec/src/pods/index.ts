// Tasks with sidecars, init containers or lifecycle hooks.

export { findPodProblem, membersMax } from "./check-pod.ts";
export {
  containerOfLine,
  listLongRunning,
  listPodContainers,
  markLine,
  withContainer,
} from "./container-names.ts";
export { resolvePath } from "./file-targets.ts";
export { findLeaderNeeds } from "./leader-support.ts";
export { listMounts } from "./member-mounts.ts";
export {
  isPod,
  joinMembers,
  listContainers,
  listImages,
  listMembers,
  type Member,
  type MemberRole,
  mainRole,
  mapMembers,
  splitMark,
  toContainerName,
} from "./members.ts";
export {
  joinService,
  omitContainerSettings,
  type ServicePart,
  splitService,
} from "./service-parts.ts";
export { joinParts, listParts } from "./stack-parts.ts";
export { hasPreDeployHook, listSteps, toInitSpec } from "./steps.ts";
export { fencingGraceMs, stopGraceMs, stopMsMax } from "./stop-grace.ts";
export {
  type CredentialReach,
  findCounterpart,
  keepCredentials,
  listCredentialSources,
  withCurrentCredentials,
} from "./updates.ts";
export { listWriters, programOf, type Writer } from "./writers.ts";
