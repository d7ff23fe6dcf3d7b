// Local volumes, their copies and their moves, for the leader, the nodes and the clients alike.

export type { RecordKind } from "../records/record-kind.ts";
export { repeatableActivationFeature, toKeptName } from "./activation.ts";
export { chooseCopy, planCopyRecord, versionOf } from "./copy-changes.ts";
export type { CopyStatus, VolumeInspection } from "./copy-status.ts";
export {
  hasStickyVolumes,
  isLocalVolume,
  isOnDisk,
  isStateful,
  isTemplated,
  isWritableBind,
  localVolumesOf,
  nameVolumes,
  readOnlyVolumesOf,
  replaceAfterMs,
  volumeRequestPrefix,
} from "./local-volumes.ts";
export { type Pressure, pressures, pressuresOf } from "./pressure.ts";
export {
  type CurrentCopy,
  findChooser,
  followData,
  isMoveCommitted,
  isOnNode,
  isSuperseded,
  listGivenUp,
  withRivals,
} from "./read-model/current-copies.ts";
export {
  type BackupRecord,
  backupKey,
  backupRecords,
  drainRecords,
  isMoveOver,
  leaderChangedError,
  listMoveTaskIds,
  lostSourceErrors,
  type MovePhase,
  type MoveRecord,
  moveRecords,
  newMove,
  noBackup,
  type SlotRecord,
  slotKey,
  slotRecords,
  splitList,
} from "./records.ts";
export {
  dataLeftOn,
  formatAwaitedNode,
  formatUnfitUntil,
  hasStarted,
  isAwaitingData,
  isAwaitingLostNode,
  isAwaitingNode,
  isHeld,
  isIncoming,
  lostNodeObstacles,
  type MoveMarker,
  moveMarkerOf,
  movingObstacle,
  readAwaitedVolume,
  readUnfitWait,
  reconnectingObstacle,
  repairObstacle,
  splitDataDoubt,
  unfitObstacle,
} from "./task-moves.ts";
export {
  anonymousVolumeName,
  isPerNodeWriter,
  isSpread,
  listVolumeMounts,
  slotOfService,
  toVolumeMount,
  type VolumeMount,
  type VolumeUser,
} from "./volume-mounts.ts";
