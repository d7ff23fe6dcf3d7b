import type { EngineDescription, Node, Task } from "@swarmkit/proto/types";
import { overlayDriver } from "@swarmkit/spec";
import { canEncrypt, isEncrypted, networkHindranceOf } from "@swarmkit/spec/overlay";
import { diagnoses } from "@swarmkit/spec/placement";
import { listMembers } from "@swarmkit/spec/pods";
import { diagnoseConfigFrom } from "../model/networks/network-plugins.ts";
import { isPluginNamed } from "../model/plugin-name.ts";
import type { Filter } from "./filter.ts";

interface Plugin {
  readonly type: "Volume" | "Network" | "Log";
  readonly name: string;
  /** True for an overlay network that encrypts traffic between nodes. */
  readonly isEncrypted?: boolean;
}

/**
 * Accepts nodes whose engine has the drivers and config-only networks that the task uses. Returns undefined if the task
 * uses none. A node with no engine description is accepted.
 */
export function pluginFilter(task: Task): Filter | undefined {
  const wanted = wantedPlugins(task);
  if (wanted.length === 0) return undefined;
  const configured = task.networks.flatMap(({ network }) =>
    network?.spec.network ? [network.spec] : [],
  );
  const findConfigLack = (node: Node): string | undefined =>
    configured.map((spec) => diagnoseConfigFrom(node, spec)).find(Boolean);
  return {
    isStatic: true,
    passes: ({ node }) => {
      const engine = node.description?.engine;
      if (findConfigLack(node) !== undefined) return false;
      return engine === undefined || wanted.every((plugin) => hasPlugin(engine, plugin));
    },
    reason: "plugin",
    diagnose: ({ node }) => {
      const engine = node.description?.engine;
      const missing = wanted.find((plugin) => engine !== undefined && !hasPlugin(engine, plugin));
      return findConfigLack(node) ?? (missing === undefined ? "" : describeLack(missing, engine));
    },
  };
}

function describeLack(plugin: Plugin, engine: EngineDescription | undefined): string {
  const { name, type } = plugin;
  if (type !== "Network" || name !== overlayDriver)
    return `without ${type.toLowerCase()} driver ${name}`;
  const reason = networkHindranceOf(engine);
  if (engine !== undefined && hasPlugin(engine, { type, name })) {
    const remedy = "install wireguard-tools, and also wireguard-go if the kernel lacks WireGuard";
    return `without encrypted networks (${reason || remedy})`;
  }
  return reason === "" ? diagnoses.overlay : `${diagnoses.overlay} (${reason})`;
}

function wantedPlugins(task: Task): readonly Plugin[] {
  const volumes = (task.spec.container?.mounts ?? [])
    .filter((mount) => mount.type === "VOLUME")
    .map((mount) => mount.volumeOptions?.driverConfig?.name ?? "")
    .filter((name) => name !== "" && name !== "local")
    .map((name): Plugin => ({ type: "Volume", name }));
  const networks = task.networks
    .flatMap(({ network }) => network?.driverState ?? [])
    .filter(({ name }) => name !== "")
    .map(
      ({ name, options }): Plugin => ({
        type: "Network",
        name,
        isEncrypted: name === overlayDriver && isEncrypted(options),
      }),
    );
  const logs = listMembers(task.spec)
    .map(({ spec }): Plugin => ({ type: "Log", name: spec.logDriver?.name ?? "" }))
    .filter(({ name }) => name !== "" && name !== "none");
  return [...volumes, ...networks, ...logs];
}

function hasPlugin(engine: EngineDescription, wanted: Plugin): boolean {
  // Old engines do not report any log drivers.
  if (wanted.type === "Log" && !engine.plugins.some((plugin) => plugin.type === "Log")) return true;
  if (wanted.isEncrypted && !canEncrypt(engine)) return false;
  return engine.plugins.some(
    ({ type, name }) => type === wanted.type && isPluginNamed(name, wanted.name),
  );
}
