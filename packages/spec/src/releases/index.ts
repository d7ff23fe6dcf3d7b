// Held updates, cron jobs, service history and restart back-off: their policies, and the state that the leader keeps.

export { estimateGapHours } from "../cron/expression.ts";
export { findLatestTime, findNextTime } from "../cron/schedule.ts";
export {
  cronHistoryPolicy,
  cronOverlapPolicy,
  cronPolicy,
  cronTasksPolicy,
  cronTimeoutPolicy,
  cronWindowPolicy,
  cronZonePolicy,
  findNextRun,
  isCronJob,
  readSchedule,
  toCronTemplate,
} from "../policies/cron-policies.ts";
export {
  canaryPolicy,
  canaryWeightPolicy,
  defaultRestartMaxDelayPolicy,
  pinPolicy,
  preDeployPolicy,
  preDeployTimeoutPolicy,
  promoteAfterPolicy,
  restartMaxDelayPolicy,
} from "../policies/release-policies.ts";
export { type BackOff, backOffOf, withBackOff } from "./back-off.ts";
export {
  awaitsHook,
  describeHold,
  findHoldReason,
  type HoldReason,
  type HoldRecord,
  hasCanaries,
  holdRecords,
  newHold,
} from "./holds.ts";
export { describeHookWait, findHookObstacle } from "./hook-obstacle.ts";
export { hasProvedItself } from "./proven.ts";
export {
  describeCurrent,
  digestRevision,
  isUpdateHeld,
  messageRecords,
  noRevision,
  type Revision,
  type RevisionOutcome,
  readRevisionSpec,
  revisionKey,
  revisionRecords,
  revisionsMax,
  toRevisionPayload,
  withoutCredentials,
} from "./revisions.ts";
export {
  type CronRecord,
  cronRecords,
  formatRunTime,
  newCron,
  newRun,
  ownerIdOf,
  type RunRecord,
  type RunTrigger,
  runKey,
  runRecords,
} from "./runs.ts";
export {
  decodeSnapshot,
  encodeSnapshot,
  formatImageUses,
  isUndecided,
  keptDeploymentsCount,
  type StackRecord,
  selectKept,
  snapshotType,
  stackRecords,
} from "./stack-revisions.ts";
export { isSameVersion, readSpecPayload, toSettingsPayload } from "./versions.ts";
export { readAuthor, withAuthor } from "./watch-author.ts";
