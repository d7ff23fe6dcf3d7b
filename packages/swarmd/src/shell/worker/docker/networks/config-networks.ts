// Describes the engine's config-only networks, and the plugins that can be used with them.
import type { EngineDescription } from "@swarmkit/proto/types";
import { reportedLabels } from "@swarmkit/spec/labels";
import type { NetworkInspectInfo } from "dockerode";
import { findNetworkPlugins } from "../../../plugins/network-plugins.ts";
import type { PluginFinderOptions } from "../../../plugins/plugin-finder.ts";

/** The engine gives every config-only network this driver. */
export const configOnlyDriver = "null";

const builtInIpamDrivers: ReadonlySet<string> = new Set(["default", "null"]);

export type ConfigNetworkFacts = Pick<EngineDescription, "labels" | "plugins">;

export async function describeConfigNetworks(
  networks: readonly NetworkInspectInfo[],
  options: PluginFinderOptions,
): Promise<ConfigNetworkFacts> {
  const labels: Record<string, string> = {};
  for (const { ConfigOnly, IPAM, Name } of networks) {
    const ipam = IPAM?.Driver ?? "";
    if (ConfigOnly)
      labels[reportedLabels.configNetwork + Name] = builtInIpamDrivers.has(ipam) ? "" : ipam;
  }
  const drivers = [...new Set(Object.values(labels))];
  // No plugin can be used without a config-only network, so most nodes never look for any.
  if (drivers.length === 0) return { labels, plugins: [] };
  return { labels, plugins: await findNetworkPlugins(drivers.filter(Boolean), options) };
}
