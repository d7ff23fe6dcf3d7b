// Tells users what one copy of a volume is.
import type { CopyRecord } from "../records/volume-copies.ts";
import { groupByEach } from "../swarm-state.ts";
import { replacedName } from "./activation.ts";
import { type CurrentCopy, listGivenUp, withRivals } from "./read-model/current-copies.ts";

/** docs/reference/volumes.md explains each one. */
export type CopyStatus =
  | "current"
  | "per-node"
  | "separate"
  | "diverged"
  | "outdated"
  | "discarded"
  | "replaced"
  | "incoming"
  | "missing"
  | "remote";

/** Equal for a copy on any file system. Owners, modes, special files and the entries of the query `ignore` do not count. */
export interface CopyDigests {
  /** Covers the paths, the types, the link targets and the files' sizes. */
  readonly layout: string;
  /** Covers the files' mtimes in whole seconds, which is what tar keeps, or with the query `contents`, their contents. */
  readonly files: string;
}

/** What a node can tell about its copy beyond the marker. */
export interface VolumeInspection {
  /** For the query `subpath`, only that part of the volume counts. Earlier releases ignore it. */
  readonly hasFiles: boolean;
  /** Set if a path of the host, or the query `subpath`, is a regular file of length 0. Earlier releases do not say. */
  readonly isEmptyFile?: boolean;
  /** For a directory of the host: whether it has nothing but empty directories and the entries of the query `ignore`. Earlier releases do not say. */
  readonly isBare?: boolean;
  /** For the query `size`: the disk usage. Earlier releases do not say. */
  readonly bytes?: number;
  /** For the query `digest`, unless something cannot be read. Earlier releases do not say. */
  readonly digests?: CopyDigests | undefined;
  /** For a directory of the host: the free space on its file system. Earlier releases do not say. */
  readonly freeBytes?: number | undefined;
  /** For a path of the host: whether its file system is mounted read-only. Earlier releases do not say. */
  readonly isReadOnly?: boolean;
  /** Whether something has written to the copy since it became outdated. */
  readonly isModified: boolean;
  /** When the copy became outdated or discarded, in Unix milliseconds. Earlier releases do not say. */
  readonly supersededAt?: number;
  /** Where containers have an anonymous volume with files inside the request's `outer` volume. */
  readonly nestedPaths?: readonly string[];
  /** The host's `UID.GID` of a container's root. Set with `nestedPaths`. */
  readonly idShift?: string;
  /** Set if the request names a path of the host. */
  readonly pathType?: "directory" | "file" | "missing";
  /** For a path of the host: whether it, or else its nearest parent, is on the host's own disk. Earlier releases do not say. */
  readonly isLocal?: boolean;
  /** For a path of the host: where its file system is mounted, or empty for the root. Earlier releases do not say. */
  readonly mountPoint?: string;
  /** For a directory or a file of the host: what a directory record would have. Earlier releases do not say. */
  readonly identity?: string;
  /** For a path of the host that is on a file server: its place there, as `//SERVER/PATH`. Earlier releases do not say. */
  readonly exportPath?: string | undefined;
  /** Set for a directory of the host, if the node serves `witness` requests. */
  readonly inode?: number;
  /** For a path of the host and the query `tasks`: the tasks that still write to an earlier directory at that path. */
  readonly staleTaskIds?: readonly string[];
  /** For the same query: the mount points inside the path, relative to it. Earlier releases do not say. */
  readonly innerMounts?: readonly string[];
  /** For the query `except`: some of the files outside those patterns. Earlier releases do not say. */
  readonly otherFiles?: readonly string[];
}

/**
 * Returns a function that takes constant time, because a volume can have a copy on every node. `copies` are the volume's
 * records, and `current` is what `findCurrentCopies` makes of them.
 */
export function judgeCopies(
  copies: readonly CopyRecord[],
  current: readonly CurrentCopy[],
): (copy: CopyRecord) => CopyStatus {
  const byNode = groupByEach(current, (one) =>
    withRivals(one).flatMap(({ onNodes }) => onNodes.map(({ nodeId }) => nodeId)),
  );
  const givenUp = listGivenUp(copies);
  const records = current.map(({ record }) => record);
  const perNodeIds = new Set(records.filter((it) => it.isPerNode).map((it) => it.serviceId));
  const used = records.filter((it) => it.generation > 0 && !it.isPerNode);
  const describeData = ({ record, rivals }: CurrentCopy): CopyStatus => {
    if (rivals.length > 0) return "diverged";
    // The first copy may have been created before the service had several replicas.
    if (perNodeIds.has(record.serviceId)) return "per-node";
    // A volume that no task has used does not cast doubt on one that a task has.
    const isRivaled = (record.generation === 0 ? records : used).some((it) => it !== record);
    return isRivaled ? "separate" : "current";
  };
  return ({ dataId, generation, name, nodeId, presence, state }) => {
    if (presence === "missing") return "missing";
    // It gets a generation once the user makes a task write to it under this name.
    if (generation === 0 && replacedName.test(name)) return "replaced";
    const data = byNode.get(nodeId)?.[0];
    if (data !== undefined) return describeData(data);
    if (state !== "current" && state !== "blank") return state;
    // The node has not learned yet that its copy is superseded.
    return givenUp.has(dataId) ? "discarded" : "outdated";
  };
}
