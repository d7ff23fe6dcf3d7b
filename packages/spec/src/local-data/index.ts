// What the copies of a local volume mean, for the leader, the nodes and the clients alike.
export { type CopyPlace, chooseCopy, planCopyRecord, versionOf } from "./copy-changes.ts";
export { type CopyStatus, findCopyStatus, type VolumeInspection } from "./copy-status.ts";
export {
  type CurrentCopy,
  findChooser,
  findCurrentCopies,
  followData,
  isHeldBy,
  isMoveCommitted,
  isSuperseded,
  listGivenUp,
  withRivals,
} from "./current-copies.ts";
export { VolumeIndex } from "./volume-index.ts";
export {
  isPerNodeWriter,
  isSpread,
  listVolumeMounts,
  slotOfService,
  toVolumeMount,
  type VolumeMount,
  type VolumeUser,
} from "./volume-mounts.ts";
