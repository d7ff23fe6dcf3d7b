// Images that users push to the swarm instead of a registry.

export { repositoryOf } from "../image-name.ts";
export { isPlatform } from "../platform.ts";
export { keepImagesPolicy } from "../policies/cluster-policies.ts";
export { autoUpdatePolicy, checkImagesPolicy } from "../policies/image-policies.ts";
export {
  type RegistryCredentials,
  readRegistryCredentials,
  registryAuthFor,
} from "../registry-credentials.ts";
export { findKeptImage, toRemovedImages } from "./kept-digests.ts";
export {
  type Blob,
  blobsMax,
  blobsOf,
  formatManifest,
  isDigest,
  type Layer,
  type Manifest,
  manifestMediaType,
  metadataBytesMax,
  parseManifest,
  parsePlatform,
  proofPrefix,
} from "./manifest.ts";
export { listImageNames, matchNeededImages } from "./needed.ts";
export { findUnrunnable, formatPlatform, toPlacementPlatform } from "./platforms.ts";
export {
  findPushedDigest,
  isPushedImage,
  toEngineImage,
  toPushedName,
  toPushedReference,
} from "./pushed-names.ts";
export {
  formatBlobs,
  type ImageRecord,
  imageRecords,
  listOwners,
  parseBlobs,
  type TagRecord,
  tagKey,
  tagRecords,
} from "./records.ts";
export {
  describeLostPlatform,
  listDataPaths,
  listServiceImages,
  listTrackedImages,
  type ServiceImage,
  toLimitKey,
  toLookupKey,
  untrackedReasons,
  withNewerImages,
} from "./tracked.ts";
export { findUsers, listImageUses, type StackRecords } from "./users.ts";
export { type ImageWatch, newWatch, watchRecords } from "./watch-records.ts";
