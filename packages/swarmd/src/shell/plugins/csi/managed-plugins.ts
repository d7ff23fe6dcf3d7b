// Identifies the CSI plugins among the engine's managed plugins and locates them on the host. Docker's swarm mode gets
// this information from inside the engine.
import { join } from "node:path";
import { type ManagedPlugin, pluginsDirectory } from "../plugin-finder.ts";
import type { PluginDir, StoragePlugin, StorageRole } from "./storage-plugin.ts";

/** Roles by capability name, as in `docker.csinode/1.0`. */
const roles: ReadonlyMap<string, StorageRole> = new Map([
  ["csicontroller", "controller"],
  ["csinode", "node"],
]);

/** Whether the plugin is enabled and is a CSI plugin. */
export function isStoragePlugin(plugin: ManagedPlugin): boolean {
  return plugin.Enabled && rolesOf(plugin).length > 0;
}

/** `engineRoot` is the engine's data directory. The volume paths are the same as in Go SwarmKit. */
export function toStoragePlugin(plugin: ManagedPlugin, engineRoot: string): StoragePlugin {
  const { Id = "", Name, Config } = plugin;
  const home = join(engineRoot, "plugins", Id);
  // Only mounts below the propagated mount are visible on the host.
  const { PropagatedMount: shared = "" } = Config;
  const toDir = (ofPlugin: string): PluginDir => {
    const isShared = shared !== "" && ofPlugin.startsWith(shared);
    const ofHost = isShared
      ? join(home, "propagated-mount", ofPlugin.slice(shared.length))
      : join(home, "rootfs", ofPlugin);
    return { ofPlugin, ofHost };
  };
  return {
    name: Name,
    roles: rolesOf(plugin),
    socketPath: join(pluginsDirectory, Id, Config.Interface.Socket),
    staging: toDir("/data/staged"),
    publishing: toDir("/data/published"),
  };
}

function rolesOf({ Config }: ManagedPlugin): readonly StorageRole[] {
  const types = Config.Interface.Types ?? [];
  return types.flatMap((type) => roles.get(type.replace(/^docker\.(.*)\/.*$/, "$1")) ?? []);
}
