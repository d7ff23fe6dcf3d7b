// The kinds of records that are stored as resources.
export {
  blankMarker,
  type CopyMarker,
  type CopyPresence,
  type CopyRecord,
  type CopyState,
  copyKey,
  copyKeyPrefix,
  copyRecords,
  copyStates,
  toMarker,
} from "./volume-copies.ts";
