// The rules for operations on a local volume: who holds it, who else writes to it, and what each request does.

export { type ContainerProgram, containersRunSameServer } from "../pods/container-writers.ts";
export {
  type Displacement,
  readDisplacement,
  replacedName,
  toDisplacementLabel,
} from "./activation.ts";
export {
  type AdoptedVolume,
  composeLabels,
  containerName,
  formatProjectRequest,
  isActive,
  isAdoptedMount,
  listAdoptedVolumes,
  type OwnFiles,
  type ProjectOperation,
  type ProjectResult,
  projectOf,
  projectOperations,
  projectRequestPrefix,
  suspensionLeaseMs,
} from "./compose-projects.ts";
export {
  findRunningWriter,
  type GivenUp,
  listGivenUpByChoice,
  listGivenUpByMove,
} from "./given-up.ts";
export { describeHolder, findHolder, type Holder, holderKinds, listHolds } from "./holders.ts";
export { describePath, toWarning, volumeNamesOf } from "./left-data.ts";
export {
  formatVolumeRequest,
  hasDriverSettings,
  writesLocalData,
} from "./local-volumes.ts";
export { findMoveGroup, findMoveHolder, hasOtherData, type MoveGroup } from "./move-group.ts";
export { isSwarmData } from "./read-model/volume-index.ts";
export {
  findBindWriters,
  findMountedVolume,
  isSameSlot,
  type ListedContainer,
  listSharedWrites,
  listWrittenData,
  listWrittenNames,
  runSameServer,
  taskIdOfContainer,
  writesDataOf,
} from "./read-model/writers.ts";
export { findRebootWaitMs } from "./reboots.ts";
export {
  type CopyLease,
  copyLeaseMs,
  copyLeaseRecords,
  lostSourceErrors,
  type UnmountedRecord,
  unmountedKey,
  unmountedRecords,
} from "./records.ts";
export {
  checkRecordedRequest,
  denySilentWriter,
  type LocalDataRpc,
  localDataRequests,
  placeOn,
} from "./requests.ts";
export { findSilentWriters, isOfReplica, mountsData } from "./silent-writers.ts";
export { findCrashed, startMsMax, upMsMin } from "./staying-up.ts";
export { hasStopped } from "./task-moves.ts";
