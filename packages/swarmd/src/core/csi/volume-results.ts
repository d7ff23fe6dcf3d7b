// Records the results of plugin calls. Each write changes only one node's publish status in the latest version of the
// volume. SwarmKit writes back all statuses as they were when the call started, which loses concurrent updates.
import type { Volume, VolumeInfo, VolumePublishStatus } from "@swarmkit/proto/types";
import type { Batch } from "../store/types.ts";
import type { VolumeJob } from "./volume-jobs.ts";

export type JobResult =
  | {
      readonly ok: true;
      /** Set for `create`. */
      readonly volumeInfo?: VolumeInfo;
      /** Set for `publish`: the data that the node needs to mount the volume. */
      readonly publishContext?: VolumePublishStatus["publishContext"];
    }
  /** The call failed and can be retried. */
  | { readonly ok: false; readonly message: string };

export function writeResult(
  volumeId: string,
  job: VolumeJob,
  result: JobResult,
  store: Batch,
): void {
  const found = store.get("volume", volumeId);
  if (found === undefined || applyResult(found, job, result) === found) return;
  store.update((transaction) => {
    const volume = transaction.get("volume", volumeId);
    const changed = volume && applyResult(volume, job, result);
    if (changed !== undefined) transaction.update("volume", changed);
    else if (volume !== undefined) transaction.remove("volume", volumeId);
  });
}

/**
 * Returns the updated volume, or undefined if it should be removed. State changes made during the call are preserved.
 */
function applyResult(volume: Volume, job: VolumeJob, result: JobResult): Volume | undefined {
  switch (job.kind) {
    case "create":
      return result.ok ? { ...volume, volumeInfo: result.volumeInfo } : volume;
    case "delete":
      return result.ok && volume.pendingDelete && volume.publishStatus.length === 0
        ? undefined
        : volume;
    case "publish":
      return withStatus(volume, job.nodeId, "PENDING_PUBLISH", (status) =>
        result.ok
          ? [
              {
                ...status,
                state: "PUBLISHED",
                publishContext: result.publishContext ?? {},
                message: "",
              },
            ]
          : [withMessage(status, `error publishing volume: ${result.message}`)],
      );
    case "unpublish":
      return withStatus(volume, job.nodeId, "PENDING_UNPUBLISH", (status) =>
        result.ok ? [] : [withMessage(status, `error unpublishing volume: ${result.message}`)],
      );
  }
}

function withMessage(status: VolumePublishStatus, message: string): VolumePublishStatus {
  return status.message === message ? status : { ...status, message };
}

/** Changes the node's publish status if it is in the given state. Returns the same volume object if nothing changed. */
function withStatus(
  volume: Volume,
  nodeId: string,
  state: VolumePublishStatus["state"],
  change: (status: VolumePublishStatus) => readonly VolumePublishStatus[],
): Volume {
  const publishStatus = volume.publishStatus.flatMap((status) =>
    status.nodeId === nodeId && status.state === state ? change(status) : [status],
  );
  const isSame =
    publishStatus.length === volume.publishStatus.length &&
    publishStatus.every((status, position) => status === volume.publishStatus[position]);
  return isSame ? volume : { ...volume, publishStatus };
}
