// Stateful services and maintenance: what the leader records, and how clients read it.

export { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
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
  type BackupRecord,
  backupKey,
  backupRecords,
  drainRecords,
  isMoveOver,
  leaderChangedError,
  listMoveTaskIds,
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
  formatDoubt,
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
  splitDataDoubt,
} from "./task-moves.ts";
