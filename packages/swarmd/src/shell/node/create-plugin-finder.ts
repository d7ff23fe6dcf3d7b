import { resolve } from "node:path";
import type { Millis } from "../../core/lib/time.ts";
import { systemClock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";
import { RevisionCache } from "../base/revision-cache.ts";
import { engineSocketOf, type SwarmdFlags } from "../base/swarmd-flags.ts";
import { withinLimit } from "../base/within-limit.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import { isStoragePlugin, toStoragePlugin } from "../plugins/csi/managed-plugins.ts";
import type { StoragePlugin } from "../plugins/csi/storage-plugin.ts";
import { StoragePlugins } from "../plugins/csi/storage-plugins.ts";
import { PluginFinder } from "../plugins/plugin-finder.ts";
import { Engine } from "../worker/docker/engine.ts";
import type { Executor } from "../worker/executor/port.ts";

/** Timeout for listing the engine's storage plugins, which delays the node's description. */
const listLimitMs: Millis = 2000;

/** Finds the plugins on this host, even if its tasks do not run on Docker Engine. */
export function createPluginFinder(flags: SwarmdFlags): PluginFinder {
  const engine = new Engine(engineSocketOf(flags));
  const managed = () => askEngine(engine, () => engine.plugins());
  return new PluginFinder({ clock: systemClock, managed });
}

/** Finds storage plugins, both those of the engine and those with a socket in `--csi-dir`. */
export function createStoragePlugins(
  flags: SwarmdFlags,
  paths: StatePaths,
  log: Logger,
  executor: Pick<Executor, "engineRevision">,
): StoragePlugins {
  const engine = new Engine(engineSocketOf(flags));
  const listed = new RevisionCache<readonly StoragePlugin[]>();
  const list = () => withinLimit(askEngine(engine, listStoragePlugins), listLimitMs);
  const ofEngine = () => listed.get(executor.engineRevision, list);
  // The path must be absolute, because plugins have their own working directory.
  const volumeDir = resolve(paths.worker, "volumes");
  return new StoragePlugins({ socketDir: flags.csiDir, volumeDir, ofEngine, log });
}

async function listStoragePlugins(engine: Engine): Promise<readonly StoragePlugin[]> {
  const plugins = (await engine.plugins()).filter(isStoragePlugin);
  if (plugins.length === 0) return [];
  const { DockerRootDir } = await engine.info();
  return plugins.map((plugin) => toStoragePlugin(plugin, DockerRootDir));
}

/**
 * Negotiates the API version again only after a failure, when the engine may have been replaced. The engine runs several
 * programs to answer each version request.
 */
async function askEngine<T>(engine: Engine, ask: (engine: Engine) => Promise<T>): Promise<T> {
  try {
    return await ask(engine);
  } catch (error) {
    engine.connectionLost();
    throw error;
  }
}
