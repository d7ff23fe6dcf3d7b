import type { CsiVolumeCapabilityAccessModeMode, VolumeAccessMode } from "@swarmkit/proto/types";

/**
 * Converts a volume's access mode to a CSI access mode. SwarmKit has no mapping for a multi-node volume that only one
 * task may use at a time, so it is treated as single-node.
 */
export function toStorageAccess({
  scope,
  sharing,
}: VolumeAccessMode): CsiVolumeCapabilityAccessModeMode {
  const isForOneNode = scope !== "MULTI_NODE";
  switch (sharing) {
    case "READ_ONLY":
      return isForOneNode ? "SINGLE_NODE_READER_ONLY" : "MULTI_NODE_READER_ONLY";
    case "ONE_WRITER":
      return isForOneNode ? "SINGLE_NODE_WRITER" : "MULTI_NODE_SINGLE_WRITER";
    case "ALL":
      return isForOneNode ? "SINGLE_NODE_WRITER" : "MULTI_NODE_MULTI_WRITER";
    default:
      return "SINGLE_NODE_WRITER";
  }
}

/** Whether the volume can be published to several nodes at once. */
export function isForManyNodes(mode: VolumeAccessMode): boolean {
  return toStorageAccess(mode).startsWith("MULTI_NODE");
}
