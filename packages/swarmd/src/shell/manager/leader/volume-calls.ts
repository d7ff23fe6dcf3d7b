// Makes the leader's calls to storage plugins for cluster volumes.
import type { VolumeCall } from "../../../core/csi/volume-manager.ts";
import type { JobResult } from "../../../core/csi/volume-results.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { callController } from "../../plugins/csi/controller-plugins.ts";
import type { StoragePlugins } from "../../plugins/csi/storage-plugins.ts";

export async function performVolumeCall(
  { log, storagePlugins }: { readonly log: Logger; readonly storagePlugins: StoragePlugins },
  call: VolumeCall,
  signal: AbortSignal,
): Promise<JobResult> {
  const { job, volume } = call;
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
