// Backups to a restic repository, for the leader and the clients alike.
export {
  backupCommandPolicy,
  backupExcludePolicy,
  backupMayLagPolicy,
  backupMayShrinkPolicy,
  backupMethodPolicy,
  backupPolicy,
  backupRetentionPolicy,
  backupTimeoutPolicy,
  backupVerifyPolicy,
  findPreset,
  type Retention,
  type RetentionPeriod,
  restoreCommandPolicy,
  verifyCommandPolicy,
} from "../policies/backup-policies.ts";
export { supportsBackups } from "../policies/mixed-managers.ts";
export { describeCheckChange, describeRestoreChange, describeStatusChange } from "./changes.ts";
export { type CheckRecord, checkPhases, checkRecords, dataPartCount, newCheck } from "./checks.ts";
export { isExcluded, listWritableMounts, nameMount, toContainerPath } from "./data-mounts.ts";
export {
  describeDumpRestore,
  isPresetRestore,
  presetOfDump,
  resolveDumpCommands,
  savesDump,
  splitCommand,
  toDumpPath,
} from "./dump-commands.ts";
export { formatVolumeHold, offerCancel, readRestoreHold, recoveryHold } from "./holds.ts";
export { listChangedPasswords } from "./passwords.ts";
export { findPresetWarning } from "./preset-scripts.ts";
export {
  backupRecordKinds,
  describeTakeOver,
  findBackupProblems,
  formatBackupTime,
} from "./problems.ts";
export { type SplitText, splitOutput, withoutOutput } from "./quoted-output.ts";
export type * from "./records.ts";
export {
  currentKey,
  firstLineage,
  hasLostSchedule,
  isInherited,
  isRestoreActive,
  isRestoreWatched,
  lineageRecords,
  newBackupStatus,
  newRecovery,
  newRepository,
  newRestore,
  overdueMs,
  pinRecords,
  recoveryRecords,
  repositoryRecords,
  restoreRecords,
  statusRecords,
  swarmKey,
} from "./records.ts";
export {
  checkVariables,
  formatKit,
  isAppendOnly,
  type KitVariables,
  parseKit,
  redactLocation,
  resticDownloadAdvice,
  selectCredentials,
} from "./recovery-kit.ts";
export type { HeldCopy, KeptData, RestoreStep, SlotHost } from "./restore-steps.ts";
export { listFilled, listPossiblyKept, parseCopyKey, toCopyKey, toKept } from "./restore-steps.ts";
export {
  describeVerificationChange,
  digestRecipe,
  newVerification,
  type Verification,
  verificationRecords,
} from "./verification.ts";
