import type { Volume } from "@swarmkit/proto/types";
import { isForManyNodes } from "../model/storage-access.ts";

/** An operation for a volume's plugin to perform. All operations are idempotent. */
export interface VolumeJob {
  readonly kind: "create" | "publish" | "unpublish" | "delete";
  /** The swarm node ID for `publish` and `unpublish`. Empty otherwise. */
  readonly nodeId: string;
}

/** Returns the operations that a volume needs. They can run in any order. */
export function jobsOf({
  volumeInfo,
  publishStatus,
  pendingDelete,
  spec,
}: Volume): readonly VolumeJob[] {
  // Create even if deletion is pending: an earlier leader may have created the volume, and deleting it requires its ID.
  if (volumeInfo === undefined || volumeInfo.volumeId === "") {
    return [{ kind: "create", nodeId: "" }];
  }
  if (publishStatus.length === 0) return pendingDelete ? [{ kind: "delete", nodeId: "" }] : [];
  // A single-node volume must be unpublished from the old node before it is published to the new one.
  const { accessMode } = spec;
  const isShared = accessMode !== undefined && isForManyNodes(accessMode);
  const mayPublish = isShared || publishStatus.length === 1;
  return publishStatus.flatMap(({ nodeId, state }): readonly VolumeJob[] => {
    if (state === "PENDING_UNPUBLISH") return [{ kind: "unpublish", nodeId }];
    return state === "PENDING_PUBLISH" && mayPublish ? [{ kind: "publish", nodeId }] : [];
  });
}

/** Returns a key that identifies a job among those of one volume. */
export function jobKey({ kind, nodeId }: VolumeJob): string {
  return `${kind} ${nodeId}`;
}
