// Starts the publishing and unpublishing of volumes. The plugins, nodes and dispatcher then carry it out. Each write
// changes only the affected nodes' publish statuses.
import type { VolumePublishStatus } from "@swarmkit/proto/types";
import type { Batch, WriteTransaction } from "../store/types.ts";
import type { VolumeSet } from "./volume-set.ts";

/** Requests that the volume be published to the node. Does nothing if it already has a publish status for that node. */
export function publishVolume(
  transaction: WriteTransaction,
  volumeId: string,
  nodeId: string,
): void {
  const volume = transaction.get("volume", volumeId);
  if (volume === undefined) return;
  if (volume.publishStatus.some((status) => status.nodeId === nodeId)) return;
  const status = { nodeId, state: "PENDING_PUBLISH", publishContext: {}, message: "" } as const;
  const publishStatus = [...volume.publishStatus, status];
  transaction.update("volume", { ...volume, publishStatus });
}

/** Starts unpublishing the volume from every node on which no task uses it. */
export function withdrawVolume(volumeId: string, volumes: VolumeSet, store: Batch): void {
  const withdraw = (status: VolumePublishStatus): VolumePublishStatus => {
    const { nodeId } = status;
    if (volumes.isUsedOn(volumeId, nodeId)) return status;
    const state = nextState(status, store.get("node", nodeId) !== undefined);
    return state === status.state ? status : { ...status, state };
  };
  const found = store.get("volume", volumeId);
  if (found === undefined || found.publishStatus.every((status) => withdraw(status) === status)) {
    return;
  }
  store.update((transaction) => {
    const volume = transaction.get("volume", volumeId);
    if (volume === undefined) return;
    const publishStatus = volume.publishStatus.map(withdraw);
    transaction.update("volume", { ...volume, publishStatus });
  });
}

/** A node that has not received the volume yet, or has been removed from the swarm, need not confirm its release. */
function nextState(
  { state }: VolumePublishStatus,
  isNodeThere: boolean,
): VolumePublishStatus["state"] {
  if (state === "PENDING_PUBLISH" || !isNodeThere) return "PENDING_UNPUBLISH";
  return state === "PUBLISHED" ? "PENDING_NODE_UNPUBLISH" : state;
}
