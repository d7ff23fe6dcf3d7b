import type { VolumeInfo } from "@swarmkit/proto/types";
import type { VolumeCall } from "../../../core/csi/volume-manager.ts";
import type { JobResult } from "../../../core/csi/volume-results.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { type CallPlugin, usePlugin } from "./plugin-calls.ts";
import type { StoragePlugins } from "./storage-plugins.ts";
import { toCapability, toSecretTexts } from "./volume-capability.ts";

/** The timeout for all calls of one job, as in Go SwarmKit. A job that times out is retried. */
const budgetMs: Millis = 15_000;

/** The plugin's controller capabilities. */
interface Abilities {
  readonly createsVolumes: boolean;
  readonly publishesVolumes: boolean;
}

/** Calls the controller plugin to create, publish, unpublish or delete a volume. */
export async function callController(
  { job, volume, pluginNodeId, secrets: data }: VolumeCall,
  plugins: StoragePlugins,
  signal: AbortSignal,
): Promise<JobResult> {
  const { spec, volumeInfo } = volume;
  const { socketPath } = await plugins.get(spec.driver?.name ?? "", "controller");
  const secrets = toSecretTexts(data);
  const volumeId = volumeInfo?.volumeId ?? "";
  return await usePlugin(socketPath, { budgetMs, signal }, async (call): Promise<JobResult> => {
    const { createsVolumes, publishesVolumes } = await askAbilities(call);
    switch (job.kind) {
      case "create":
        return {
          ok: true,
          volumeInfo: createsVolumes
            ? await createVolume(call, { volume, secrets })
            : existingVolume(volume.spec.annotations.name),
        };
      case "delete":
        if (createsVolumes) await call("DeleteVolume", { volumeId, secrets });
        return { ok: true };
      case "publish": {
        if (!publishesVolumes) return { ok: true };
        const { publishContext } = await call("ControllerPublishVolume", {
          volumeId,
          secrets,
          nodeId: known(pluginNodeId),
          volumeCapability: toCapability(spec.accessMode),
          volumeContext: volumeInfo?.volumeContext ?? {},
        });
        return { ok: true, publishContext };
      }
      case "unpublish":
        if (publishesVolumes) {
          const nodeId = known(pluginNodeId);
          await call("ControllerUnpublishVolume", { volumeId, nodeId, secrets });
        }
        return { ok: true };
    }
  });
}

async function askAbilities(call: CallPlugin): Promise<Abilities> {
  const { capabilities } = await call("GetPluginCapabilities", {});
  if (!capabilities.some(({ service }) => service?.type === "CONTROLLER_SERVICE")) {
    return { createsVolumes: false, publishesVolumes: false };
  }
  const { capabilities: abilities } = await call("ControllerGetCapabilities", {});
  const types = abilities.map(({ rpc }) => rpc?.type);
  return {
    createsVolumes: types.includes("CREATE_DELETE_VOLUME"),
    publishesVolumes: types.includes("PUBLISH_UNPUBLISH_VOLUME"),
  };
}

async function createVolume(
  call: CallPlugin,
  { volume, secrets }: Pick<VolumeCall, "volume"> & { secrets: Readonly<Record<string, string>> },
): Promise<VolumeInfo> {
  const { annotations, driver, accessMode, capacityRange, AccessibilityRequirements } = volume.spec;
  const { volume: created } = await call("CreateVolume", {
    name: annotations.name,
    parameters: driver?.options ?? {},
    volumeCapabilities: [toCapability(accessMode)],
    secrets,
    ...(capacityRange && { capacityRange }),
    ...(AccessibilityRequirements && { accessibilityRequirements: AccessibilityRequirements }),
  });
  if (created === undefined || created.volumeId === "") {
    throw new Error("CreateVolume: the response contains no volume ID");
  }
  const { capacityBytes, volumeContext, volumeId, accessibleTopology } = created;
  return { capacityBytes, volumeContext, volumeId, accessibleTopology };
}

/**
 * If a plugin cannot create volumes, the volume is assumed to exist under the user's name for it, as in Go SwarmKit.
 */
function existingVolume(volumeId: string): VolumeInfo {
  return { capacityBytes: 0, volumeContext: {}, volumeId, accessibleTopology: [] };
}

function known(pluginNodeId: string | undefined): string {
  if (pluginNodeId !== undefined) return pluginNodeId;
  throw new Error("the node does not report this plugin: start the plugin on that node");
}
