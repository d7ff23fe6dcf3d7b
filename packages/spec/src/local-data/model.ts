// The read model of data: which data a replica has, where that is, and whether two copies overlap.

export {
  canKeepVolumes,
  findKeptNodeId,
  findTakeoverObstacle,
  keepsAnonymousVolumes,
  withKeptMounts,
} from "./anonymous-volumes.ts";
export {
  type DisplacedCopy,
  findSuccessor,
  findUsedInstead,
  listDisplaced,
  listLeftCopies,
  listMountings,
  type Mounting,
  nameAnonymousVolume,
} from "./displaced.ts";
export { blocksSafeDefaults, findReleaseBar } from "./earlier-nodes.ts";
export { listMeantExports } from "./exports.ts";
export {
  describeLackedFiles,
  describeMissingCopy,
  isGlobalData,
  listGivenVolumes,
  listGlobalCopies,
} from "./global-volumes.ts";
export { listImports } from "./imports.ts";
export {
  findHostOf,
  isLaterDirectory,
  listLaterData,
  placeLaterData,
  toSpecKey,
} from "./later-data.ts";
export {
  findLatestImage,
  isStale,
  type LaterImageRecord,
  laterImageKey,
  laterImageRecords,
  listInheritedImages,
  toImageKey,
} from "./later-images.ts";
export { findLeftPath } from "./left-data.ts";
export { listLeftUsers } from "./left-users.ts";
export {
  isAnonymousSource,
  isLogPath,
  isScratchPath,
  isSupportPath,
  listDataMounts,
  perTaskTemplate,
} from "./local-volumes.ts";
export {
  awaitsPaths,
  judgePaths,
  listOpenPaths,
  type PathSurvey,
  type PathVerdict,
  surveyRecords,
  toSurveyKey,
} from "./path-surveys.ts";
export { findLabels, protectsData, protectsPlace, roleOf } from "./protection.ts";
export {
  type Binding,
  bindingsOf,
  type DataNode,
  failsOver,
  findDataNode,
  isPortable,
  waitsForNode,
} from "./read-model/bindings.ts";
export { copyOn, reaches, usersOf } from "./read-model/copy-users.ts";
export {
  type Copy,
  type Data,
  listData,
  listMounted,
  type MountedData,
  mountsData,
  noSite,
  overlaps,
  type Site,
  sharedSite,
  toData,
  volumeOn,
} from "./read-model/data.ts";
export {
  type DirectoryUser,
  findDirectory,
  findDirectoryNode,
  findNodeOf,
  findServiceAndStack,
  findStackHome,
  isLeftOver,
  isProjectPath,
  isTemporaryPath,
  listDirectories,
  listDirectoryCopies,
  listDirectoryMounts,
  listOfStack,
  locateDirectories,
  toKey,
  toPathPrefix,
} from "./read-model/directory-locator.ts";
export { listDataOn } from "./read-model/node-data.ts";
export { findOutdatedHosts, type OldCopy } from "./read-model/old-copies.ts";
export { listPathPeers } from "./read-model/path-peers.ts";
export { adviseOnChoice, describeLeftUser, listPathUsers } from "./read-model/path-users.ts";
export { describeDoubt, guardsRemoteWrites, type Place } from "./read-model/places.ts";
export { listSeparateWriters, type SeparateWriter } from "./read-model/separate-writers.ts";
export {
  findSlotNodeId,
  hasSoleWriter,
  isSticky,
  keyOfSlot,
  listSlotRecords,
  listSlots,
  tracksSlots,
  userOfSlot,
} from "./read-model/slot-locator.ts";
export { listLastWrites, listStackData, type StackData } from "./read-model/stack-data.ts";
export {
  currentOf,
  currentOn,
  findCopy,
  findCurrent,
  findLoss,
  findVolumeLoss,
  listCopies,
  listVolumeOwners,
  meantBy,
  statusOf,
  successorsOf,
} from "./read-model/volume-index.ts";
export {
  findMount,
  type Location,
  listGlobalWriters,
  locateVolume,
  locateVolumes,
  ownerOf,
  type Sharer,
  sharersOf,
} from "./read-model/volume-locator.ts";
export { selectRedisLines } from "./redis-files.ts";
export { formatAdopter, formatRemovedService, hasVanished } from "./removed-services.ts";
export { withoutRivals } from "./rival-directories.ts";
export { findRole, listAssumedScratch } from "./roles.ts";
export {
  dataSetting,
  findStatedDirectory,
  listDefaultDirectories,
  savesSnapshots,
} from "./server-directory.ts";
