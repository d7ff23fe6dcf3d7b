import { resolve } from "node:path";
import type { Millis } from "../../core/lib/time.ts";
import { systemClock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";
import { engineSocketOf, type SwarmdFlags } from "../base/swarmd-flags.ts";
import { withinLimit } from "../base/within-limit.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import { isStoragePlugin, toStoragePlugin } from "../plugins/csi/managed-plugins.ts";
import type { StoragePlugin } from "../plugins/csi/storage-plugin.ts";
import { StoragePlugins } from "../plugins/csi/storage-plugins.ts";
import { PluginFinder } from "../plugins/plugin-finder.ts";
import { Engine } from "../worker/docker/engine.ts";

/** For the engine's list of storage plug-ins: the node's description waits for it. */
const listLimitMs: Millis = 2000;

/** Finds the plugins of this host, also when its tasks do not run on the engine. */
export function createPluginFinder(flags: SwarmdFlags): PluginFinder {
  const managed = () => askEngine(flags, (engine) => engine.plugins());
  return new PluginFinder({ clock: systemClock, managed });
}

/** The same for storage plug-ins, which may also be sockets in a folder of their own. */
export function createStoragePlugins(
  flags: SwarmdFlags,
  paths: StatePaths,
  log: Logger,
): StoragePlugins {
  const ofEngine = () => withinLimit(askEngine(flags, listStoragePlugins), listLimitMs);
  // Plug-ins are processes with a folder of their own.
  const volumeFolder = resolve(paths.worker, "volumes");
  return new StoragePlugins({ socketFolder: flags.csiDir, volumeFolder, ofEngine, log });
}

async function listStoragePlugins(engine: Engine): Promise<readonly StoragePlugin[]> {
  const plugins = (await engine.plugins()).filter(isStoragePlugin);
  if (plugins.length === 0) return [];
  const { DockerRootDir } = await engine.info();
  return plugins.map((plugin) => toStoragePlugin(plugin, DockerRootDir));
}

/** It may be another engine, or none, each time. */
async function askEngine<T>(flags: SwarmdFlags, ask: (engine: Engine) => Promise<T>): Promise<T> {
  const engine = new Engine(engineSocketOf(flags));
  try {
    return await ask(engine);
  } finally {
    engine.close();
  }
}
