// Mounts cluster volumes on this node through its CSI plugins, and reports those plugins to the managers.
import { mkdir, rmdir } from "node:fs/promises";
import { join } from "node:path";
import type { NodeCSIInfo, VolumeAssignment } from "@swarmkit/proto/types";
import type { ResourceCall, ResourceOutcome } from "../../../core/agent/node-resource.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { type CallPlugin, usePlugin } from "./plugin-calls.ts";
import type { StoragePlugin } from "./storage-plugin.ts";
import type { StoragePlugins } from "./storage-plugins.ts";
import { toCapability, toSecretTexts } from "./volume-capability.ts";

/** The timeout for mounting or unmounting a volume, as in Go SwarmKit. */
const budget = { budgetMs: 15_000 } as const;
/** The timeout for NodeGetInfo. It is short because the node description waits for it. */
const infoBudget = { budgetMs: 2000 } as const;

export type NodeVolumeRequest = Pick<ResourceCall, "call" | "volume" | "secrets">;

export class NodePlugins {
  readonly #plugins: StoragePlugins;
  readonly #log: Logger;

  constructor(plugins: StoragePlugins, log: Logger) {
    this.#plugins = plugins;
    this.#log = log;
  }

  /** Returns each plugin's information about this node, sorted by name. Plugins that do not respond are omitted. */
  async describe(): Promise<readonly NodeCSIInfo[]> {
    const plugins = await this.#plugins.list("node");
    const infos = await Promise.all(plugins.map((plugin) => this.#askInfo(plugin)));
    return infos.filter((info) => info !== undefined);
  }

  async perform(request: NodeVolumeRequest): Promise<ResourceOutcome> {
    const { call, volume } = request;
    try {
      const plugin = await this.#plugins.get(volume.driver?.name ?? "", "node");
      if (call === "publish") return { ok: true, path: await publish(plugin, request) };
      await unpublish(plugin, volume);
      return { ok: true };
    } catch (error) {
      const message = `plugin ${volume.driver?.name}: ${messageOf(error)}`;
      this.#log.warn("storage plugin call failed", { call, volumeId: volume.id, error: message });
      return { ok: false, message };
    }
  }

  async #askInfo({ name, socketPath }: StoragePlugin): Promise<NodeCSIInfo | undefined> {
    try {
      const info = await usePlugin(socketPath, infoBudget, (call) => call("NodeGetInfo", {}));
      const { nodeId, maxVolumesPerNode, accessibleTopology } = info;
      return { pluginName: name, nodeId, maxVolumesPerNode, accessibleTopology };
    } catch (error) {
      // The plugin may be a controller only.
      this.#log.debug("storage plugin returned no node information", {
        name,
        error: messageOf(error),
      });
      return undefined;
    }
  }
}

/** Mounts the volume and returns its path on this host. */
async function publish(
  { socketPath, staging, publishing }: StoragePlugin,
  { volume, secrets: data }: NodeVolumeRequest,
): Promise<string> {
  const { id, volumeId, publishContext, volumeContext, accessMode } = volume;
  const common = {
    volumeId,
    publishContext,
    volumeContext,
    volumeCapability: toCapability(accessMode),
    secrets: toSecretTexts(data),
  };
  // Plugins create only the last component of the target path.
  await makeDir(publishing.ofHost);
  await usePlugin(socketPath, budget, async (call) => {
    const stagingTargetPath = (await isStaging(call)) ? join(staging.ofPlugin, id) : "";
    if (stagingTargetPath !== "") {
      await makeDir(join(staging.ofHost, id));
      await call("NodeStageVolume", { ...common, stagingTargetPath });
    }
    const targetPath = join(publishing.ofPlugin, id);
    await call("NodePublishVolume", { ...common, stagingTargetPath, targetPath });
  });
  return join(publishing.ofHost, id);
}

async function unpublish(
  { socketPath, staging, publishing }: StoragePlugin,
  { id, volumeId }: VolumeAssignment,
): Promise<void> {
  await usePlugin(socketPath, budget, async (call) => {
    await call("NodeUnpublishVolume", { volumeId, targetPath: join(publishing.ofPlugin, id) });
    if (!(await isStaging(call))) return;
    const stagingTargetPath = join(staging.ofPlugin, id);
    await call("NodeUnstageVolume", { volumeId, stagingTargetPath });
    // Keep the directory if the plugin has left files in it.
    await rmdir(join(staging.ofHost, id)).catch(() => undefined);
  });
}

async function makeDir(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o700 });
}

async function isStaging(call: CallPlugin): Promise<boolean> {
  const { capabilities } = await call("NodeGetCapabilities", {});
  return capabilities.some(({ rpc }) => rpc?.type === "STAGE_UNSTAGE_VOLUME");
}
