import type { VolumePublishStatus } from "@swarmkit/proto/types";
import type { Batch } from "../store/types.ts";

/** Records that the node has released the volume as requested, so that the plugin can now unpublish it. */
export function markUnpublished(volumeId: string, nodeId: string, store: Batch): void {
  const isMeant = (status: VolumePublishStatus): boolean =>
    status.nodeId === nodeId && status.state === "PENDING_NODE_UNPUBLISH";
  if (store.get("volume", volumeId)?.publishStatus.some(isMeant) !== true) return;
  store.update((transaction) => {
    const volume = transaction.get("volume", volumeId);
    if (volume === undefined) return;
    const publishStatus = volume.publishStatus.map((status) =>
      isMeant(status) ? ({ ...status, state: "PENDING_UNPUBLISH" } as const) : status,
    );
    transaction.update("volume", { ...volume, publishStatus });
  });
}
