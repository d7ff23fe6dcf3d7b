// Discovers Docker plugins in the same order as the engine: first managed plugins (`docker plugin install`), then
// sockets in the plugin directory.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Outcome, refuse, succeed } from "../../core/lib/outcome.ts";
import type { Millis } from "../../core/lib/time.ts";
import type { Clock } from "../base/clock.ts";
import { isFileName } from "../base/file-name.ts";
import { messageOf } from "../base/message-of.ts";
import { post } from "../base/net/http-request.ts";
import { withinLimit } from "../base/within-limit.ts";
import {
  findSpecAddress,
  type PluginAddress,
  specDirectories,
  toSocketAddress,
} from "./plugin-address.ts";

/** Docker's directory for plugin sockets. */
export const pluginsDirectory = "/run/docker/plugins";

/** The requested protocol version. Plugins respond with the newest version they support. */
export const pluginHeaders = { accept: "application/vnd.docker.plugins.v1.2+json" } as const;

/** The timeout for listing the engine's plugins and for a plugin's handshake. */
const answerLimitMs: Millis = 5000;
const manifestBytesMax = 64 * 1024;
/** How long a discovered plugin is cached. */
const foundForMs: Millis = 10_000;
const foundMax = 100;

export interface Plugin {
  readonly name: string;
  readonly address: PluginAddress;
}

/** An entry in the engine's plugin list. */
export interface ManagedPlugin {
  readonly Id?: string | undefined;
  /** The name, including the tag. */
  readonly Name: string;
  readonly Enabled: boolean;
  readonly Config: {
    readonly Interface: {
      /** For example, `docker.volumedriver/1.0`. */
      readonly Types: readonly string[] | null;
      /** Name of the socket in the plugin's own directory. */
      readonly Socket: string;
    };
    /** The plugin directory whose mounts propagate to the host. Empty if there is none. */
    readonly PropagatedMount?: string;
  };
}

export interface PluginFinderOptions {
  readonly clock: Clock;
  /** Lists the engine's managed plugins. May reject, because a host need not have an engine. */
  managed(): Promise<readonly ManagedPlugin[]>;
  readonly directory?: string;
  /** The directories to search for spec files. */
  readonly specDirectories?: readonly string[];
}

export class PluginFinder {
  readonly #options: PluginFinderOptions;
  readonly #directory: string;
  readonly #found = new Map<string, { readonly plugin: Plugin; readonly until: Millis }>();

  constructor(options: PluginFinderOptions) {
    this.#options = options;
    this.#directory = options.directory ?? pluginsDirectory;
  }

  /** Finds the plugin with this name and checks that it has a capability, such as `secretprovider`. */
  async find(name: string, capability: string): Promise<Outcome<Plugin>> {
    const { clock } = this.#options;
    const key = `${capability} ${name}`;
    const known = this.#found.get(key);
    if (known !== undefined && clock.now() < known.until) return succeed(known.plugin);
    const found =
      (await this.#findManaged(name, capability)) ?? (await this.#findOther(name, capability));
    if (this.#found.size >= foundMax) this.#found.clear();
    if (found.ok) this.#found.set(key, { plugin: found.value, until: clock.now() + foundForMs });
    return found;
  }

  async #findManaged(name: string, capability: string): Promise<Outcome<Plugin> | undefined> {
    // Unmanaged plugins work without an engine.
    const plugins = await withinLimit(this.#options.managed(), answerLimitMs).catch(() => []);
    const plugin = plugins.find(({ Name }) => Name === name || Name === `${name}:latest`);
    if (plugin === undefined) return undefined;
    if (!plugin.Enabled) {
      const remedy = `enable it with \`docker plugin enable ${name}\``;
      return refuse("failed-precondition", `plugin "${name}" is disabled: ${remedy}`);
    }
    const { Types, Socket } = plugin.Config.Interface;
    if (Types?.some((type) => type.startsWith(`docker.${capability}/`)) !== true) {
      return lacks(name, capability);
    }
    const address = toSocketAddress(join(this.#directory, plugin.Id ?? "", Socket));
    return succeed({ name, address });
  }

  /** Drops a plugin from the cache after a failed call, because it may have restarted at another address. */
  forget(name: string, capability: string): void {
    this.#found.delete(`${capability} ${name}`);
  }

  async #findOther(name: string, capability: string): Promise<Outcome<Plugin>> {
    const found = isFileName(name) ? await this.#findAddress(name) : undefined;
    if (found === undefined) {
      return refuse("not-found", `plugin "${name}" not found: install it on every manager`);
    }
    if (!found.ok) return found;
    const address = found.value;
    try {
      const isAble = await canDo(address, capability);
      return isAble ? succeed({ name, address }) : lacks(name, capability);
    } catch (error) {
      const reason = messageOf(error);
      return refuse("unavailable", `plugin "${name}" is not responding: ${reason}`);
    }
  }

  /** As in the engine, a socket takes precedence over a spec file. */
  async #findAddress(name: string): Promise<Outcome<PluginAddress> | undefined> {
    const paths = [`${name}.sock`, join(name, `${name}.sock`)];
    const socketPath = paths.map((path) => join(this.#directory, path)).find(existsSync);
    if (socketPath !== undefined) return succeed(toSocketAddress(socketPath));
    return await findSpecAddress(name, this.#options.specDirectories ?? specDirectories);
  }
}

/** Performs the activation handshake with an unmanaged plugin. */
async function canDo(address: PluginAddress, capability: string): Promise<boolean> {
  const signal = AbortSignal.timeout(answerLimitMs);
  const call = { ...address, path: "/Plugin.Activate", headers: pluginHeaders, signal };
  const answer = await post({ ...call, body: "", answerBytesMax: manifestBytesMax });
  const { Implements: abilities } = JSON.parse(answer) as { readonly Implements?: unknown };
  return Array.isArray(abilities) && abilities.includes(capability);
}

function lacks(name: string, capability: string): Outcome<never> {
  return refuse("failed-precondition", `plugin "${name}" does not implement ${capability}`);
}
