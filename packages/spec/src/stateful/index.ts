// Stateful services and maintenance: what the leader records, and how clients read it.
export {
  hasStickyVolumes,
  isLocalVolume,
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
export { defineRecordKind, type RecordKind } from "./record-kind.ts";
export {
  type BackupRecord,
  backupKey,
  backupRecords,
  drainRecords,
  isMoveOver,
  leaderChangedError,
  type MovePhase,
  type MoveRecord,
  moveRecords,
  newMove,
  noBackup,
  type SlotRecord,
  slotKey,
  slotRecords,
} from "./records.ts";
export {
  dataLeftOn,
  formatAwaitedNode,
  isAwaitingLostNode,
  isAwaitingNode,
  isHeld,
  isIncoming,
  lostNodeObstacles,
  type MoveMarker,
  moveMarkerOf,
} from "./task-moves.ts";
