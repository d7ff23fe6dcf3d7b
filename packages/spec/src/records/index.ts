// How records are defined, and the kinds that belong to no other module of this package.
export { deploymentRecords } from "../deployments/records.ts";
export {
  type ContainerFields,
  containerRecords,
  locationRecords,
} from "./client-records.ts";
export {
  json,
  parseJson,
  parseMessage,
  parseStringMap,
  selectLike,
  toNumberMap,
  toStringMap,
} from "./json-fields.ts";
export {
  exclusiveOneOff,
  isOneOff,
  leaseRecords,
  oneOffLeaseMs,
  writerObstacles,
} from "./one-offs.ts";
export {
  type Claim,
  type ClaimKey,
  claimKey,
  claimRecords,
  isObjectKind,
  newClaim,
} from "./ownership.ts";
export {
  defineRecordKind,
  escapeKey,
  type FieldCodec,
  oneOf,
  type RecordKind,
} from "./record-kind.ts";
export {
  blankMarker,
  type CopyMarker,
  type CopyRecord,
  type CopyState,
  copyKey,
  copyKeyPrefix,
  copyRecords,
  copyStates,
  isUnusedCopy,
  toMarker,
} from "./volume-copies.ts";
