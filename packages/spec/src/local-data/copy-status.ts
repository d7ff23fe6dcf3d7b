// Tells users what one copy of a volume is.
import type { CopyRecord } from "../records/volume-copies.ts";
import { type CurrentCopy, findChooser, isHeldBy, withRivals } from "./current-copies.ts";

/** docs/how-to/storage.md explains each one. */
export type CopyStatus =
  | "current"
  | "per-node"
  | "separate"
  | "diverged"
  | "outdated"
  | "discarded"
  | "incoming"
  | "missing"
  | "remote";

/** What a node can tell about its copy beyond the marker. */
export interface VolumeInspection {
  readonly hasFiles: boolean;
  /** Whether something has written to the copy since it became outdated. */
  readonly isModified: boolean;
  /** Where containers have an anonymous volume with files inside the request's `outer` volume. */
  readonly nestedPaths?: readonly string[];
  /** The host's `UID.GID` of a container's root. Set with `nestedPaths`. */
  readonly idShift?: string;
  /** Set if the request names a path of the host. */
  readonly pathType?: "directory" | "file" | "missing";
}

/** `copies` are the volume's records, and `current` is what `findCurrentCopies` makes of them. */
export function findCopyStatus(
  copy: CopyRecord,
  copies: readonly CopyRecord[],
  current: readonly CurrentCopy[],
): CopyStatus {
  if (copy.presence === "missing") return "missing";
  const data = current.find((one) => withRivals(one).some((it) => isHeldBy(it, copy.nodeId)));
  if (data?.rivals.length) return "diverged";
  if (data !== undefined) return describeData(data, current);
  if (copy.state !== "current" && copy.state !== "blank") return copy.state;
  // The node has not learned yet that its copy is superseded.
  return findChooser(copies, copy.dataId) === undefined ? "outdated" : "discarded";
}

function describeData(data: CurrentCopy, current: readonly CurrentCopy[]): CopyStatus {
  const { isPerNode, generation, serviceId } = data.record;
  const others = current.filter((other) => other !== data).map(({ record }) => record);
  // The first copy was created before the service had several replicas.
  const hasSibling = others.some((other) => other.isPerNode && other.serviceId === serviceId);
  if (isPerNode || hasSibling) return "per-node";
  // A volume that no task has used does not cast doubt on one that a task has.
  const isRivaled = others.some((it) => generation === 0 || (it.generation > 0 && !it.isPerNode));
  return isRivaled ? "separate" : "current";
}
