// Discovers this host's storage plugins: sockets in a directory, and plugins managed by the Docker Engine.
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { isPluginNamed } from "../../../core/model/plugin-name.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import type { PluginDir, StoragePlugin, StorageRole } from "./storage-plugin.ts";

const socketEnding = ".sock";

export interface StoragePluginsOptions {
  /** Contains a socket `NAME.sock` for each plugin. The directory need not exist. */
  readonly socketDir: string;
  /** The directory in which those plugins mount volumes. */
  readonly volumeDir: string;
  /** Lists the engine's managed plugins. May reject, because a host need not have an engine. */
  readonly ofEngine: () => Promise<readonly StoragePlugin[]>;
  readonly log: Logger;
}

/** Results are not cached, because plugins can be added and removed while swarmd runs. */
export class StoragePlugins {
  readonly #options: StoragePluginsOptions;

  constructor(options: StoragePluginsOptions) {
    this.#options = options;
  }

  /**
   * Lists plugins sorted by name. A socket in the directory takes precedence over a managed plugin of the same name.
   */
  async list(role: StorageRole): Promise<readonly StoragePlugin[]> {
    const all = [...(await this.#ofEngine()), ...(await this.#ofDir())];
    const byName = new Map(
      all.filter(({ roles }) => roles.includes(role)).map((plugin) => [plugin.name, plugin]),
    );
    return [...byName.keys()].sort().flatMap((name) => byName.get(name) ?? []);
  }

  /** Rejects with the expected socket path if the plugin is not found. */
  async get(name: string, role: StorageRole): Promise<StoragePlugin> {
    const plugin = (await this.list(role)).find((candidate) => isPluginNamed(candidate.name, name));
    if (plugin !== undefined) return plugin;
    const socketPath = join(this.#options.socketDir, `${name}${socketEnding}`);
    throw new Error(`plugin not found on this host: start it and have it listen on ${socketPath}`);
  }

  async #ofDir(): Promise<readonly StoragePlugin[]> {
    const { socketDir, volumeDir } = this.#options;
    // The directory does not exist on most hosts.
    const files = await readdir(socketDir).catch((): readonly string[] => []);
    const toDir = (name: string): PluginDir => {
      const path = join(volumeDir, name);
      return { ofPlugin: path, ofHost: path };
    };
    return files
      .filter((file) => file.endsWith(socketEnding) && file !== socketEnding)
      .map((file) => ({
        name: file.slice(0, -socketEnding.length),
        roles: ["controller", "node"],
        socketPath: join(socketDir, file),
        staging: toDir("staged"),
        publishing: toDir("published"),
      }));
  }

  async #ofEngine(): Promise<readonly StoragePlugin[]> {
    try {
      return await this.#options.ofEngine();
    } catch (error) {
      const reason = messageOf(error);
      this.#options.log.debug("cannot list the Docker Engine's storage plugins", { error: reason });
      return [];
    }
  }
}
