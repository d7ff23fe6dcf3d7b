// Makes the leader's calls to storage plugins for cluster volumes.
import type { VolumeCall } from "../../../core/csi/volume-manager.ts";
import type { JobResult } from "../../../core/csi/volume-results.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { callController } from "../../plugins/csi/controller-plugins.ts";
import type { StoragePlugins } from "../../plugins/csi/storage-plugins.ts";
import type { StoreClient } from "../store/store-client.ts";

interface VolumeCallOptions {
  readonly log: Logger;
  readonly storagePlugins: StoragePlugins;
  readonly store: Pick<StoreClient, "readFresh">;
}

export async function performVolumeCall(
  { log, storagePlugins, store }: VolumeCallOptions,
  call: VolumeCall,
  signal: AbortSignal,
): Promise<JobResult> {
  const { job, volume } = call;
  // After a pause, a deposed leader can apply a commit before it hears of its successor, and plugins cannot tell.
  const confirmed = await store.readFresh();
  if (!confirmed.ok) return { ok: false, message: confirmed.message };
  const result = await callController(call, storagePlugins, signal).catch(
    (error: unknown): JobResult => ({
      ok: false,
      message: `plugin ${volume.spec.driver?.name}: ${messageOf(error)}`,
    }),
  );
  if (signal.aborted) return result;
  const fields = { volume: volume.spec.annotations.name, nodeId: job.nodeId };
  if (result.ok) log.info(`volume: ${job.kind} succeeded`, fields);
  else log.warn(`volume: ${job.kind} failed`, { ...fields, error: result.message });
  return result;
}
