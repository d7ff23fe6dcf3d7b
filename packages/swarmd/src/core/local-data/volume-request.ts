// Requests for a node's local volumes. They travel like requests to its engine, but swarmd serves them itself.
import { volumeRequestPrefix } from "@swarmkit/spec/local-data";

/** For each operation, whether it is logged for auditing. */
const audited = {
  export: true,
  import: true,
  measure: false,
  stage: false,
  unstage: false,
  checkpoint: false,
  changes: false,
  invalidate: false,
  probe: false,
  send: true,
  receive: false,
  progress: false,
  digest: false,
  hash: false,
  verify: false,
  manifest: false,
  repair: false,
  activate: true,
  inspect: false,
  freeze: false,
  handover: true,
  snapshot: true,
  save: true,
  restore: true,
  unused: false,
  track: false,
  scratch: false,
  inert: false,
  witness: false,
} as const;

export type VolumeOperation = keyof typeof audited;

export interface VolumeAction {
  readonly operation: VolumeOperation;
  readonly volume: string;
  readonly isAudited: boolean;
}

export interface VolumeSize {
  /** Disk usage, without the holes of sparse files. */
  readonly bytes: number;
  readonly apparentBytes: number;
  /** Whether no file has holes. Earlier releases do not say. */
  readonly isDense?: boolean;
  readonly idShift: string;
  /** Whether the node serves `hash`, `verify`, `manifest` and `repair`. Version 0.3.0 does not. */
  readonly verifiesContents?: boolean;
  /** Whether the node serves `probe`, and can send and receive over a direct link. */
  readonly hasLinks?: boolean;
}

export interface StagedVolume {
  readonly staging: string;
  readonly freeBytes: number;
  readonly idShift: string;
  readonly verifiesContents?: boolean;
  readonly hasLinks?: boolean;
}

export interface LinkSpeed {
  readonly bytesPerSecond: number;
}

export interface LinkedPass {
  /** What the target has read from the link. */
  readonly bytes: number;
}

/** Part of the error of a request whose direct link did not open, or broke. */
export const linkFailure = "the connection between the nodes failed";

/** Part of the error of a `send` or `receive` that failed for a reason that another pass can resolve. */
export const partialTransfer = "some files were not copied";

/** Begins the names of a verification's volumes. A node keeps them only while the leader repeats its `scratch` request. */
export const scratchPrefix = "swarmkit-verify.";
/** Begins the names of the copies that a manager unpacks for a restore on another node. */
export const relayPrefix = "swarmkit-relay.";

/** Begins the name of the temporary file that shows which nodes share a directory. */
export const witnessPrefix = ".swarmkit-witness-";

export interface VolumeCheckpoint {
  /** Unix time by the node's own clock. */
  readonly seconds: number;
}

/** The engine's rule for the names of local volumes. */
const namePattern = "[a-zA-Z0-9][\\w.-]+";
const pathPattern = new RegExp(`^${volumeRequestPrefix}(${namePattern})/([a-z]+)$`);
const wholeNamePattern = new RegExp(`^${namePattern}$`);

export function isVolumeName(name: string): boolean {
  return wholeNamePattern.test(name);
}

/** `path` is decoded and has no query. Returns undefined if it is not a valid volume request. */
export function readVolumeRequest(method: string, path: string): VolumeAction | undefined {
  const [, volume, name = ""] = pathPattern.exec(path) ?? [];
  if (method !== "POST" || volume === undefined || !Object.hasOwn(audited, name)) return undefined;
  const operation = name as VolumeOperation;
  return { operation, volume, isAudited: audited[operation] };
}
