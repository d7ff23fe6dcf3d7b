// Tasks with sidecars, init containers or lifecycle hooks.
export { findPodProblem } from "./check-pod.ts";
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
