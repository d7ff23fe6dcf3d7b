// Finds what `docker info` omits. It lists a legacy network plugin only while a network uses it, and never lists IPAM
// drivers or a driver's scope.
import { readdir } from "node:fs/promises";
import type { PluginDescription } from "@swarmkit/proto/types";
import type { Millis } from "../../core/lib/time.ts";
import { pluginTypes } from "../../core/model/networks/network-plugins.ts";
import { post } from "../base/net/http-request.ts";
import { withinLimit } from "../base/within-limit.ts";
import { specDirectories } from "./plugin-address.ts";
import {
  PluginFinder,
  type PluginFinderOptions,
  pluginHeaders,
  pluginsDirectory,
} from "./plugin-finder.ts";

/** A plugin that hangs delays the node's description by this long. */
const probeLimitMs: Millis = 2000;
const answerBytesMax = 64 * 1024;

/** Returns the network plugins that respond, and those of `ipamDrivers` that are responding legacy plugins. */
export async function findNetworkPlugins(
  ipamDrivers: readonly string[],
  options: PluginFinderOptions,
): Promise<readonly PluginDescription[]> {
  const [sockets, ...specs] = await Promise.all(
    [options.directory ?? pluginsDirectory, ...(options.specDirectories ?? specDirectories)].map(
      (directory) => readdir(directory).catch(() => undefined),
    ),
  );
  // Without root, or in a container, swarmd may not see plugins that the engine can use.
  if (sockets === undefined) return ipamDrivers.map((name) => ({ type: pluginTypes.ipam, name }));
  const files = [sockets, ...specs].flatMap((names) => names ?? []);
  const legacy = new Set(files.map((file) => file.replace(/\.(sock|spec|json)$/, "")));
  const managed = await options.managed();
  const finder = new PluginFinder(options);
  const probes: readonly Promise<readonly PluginDescription[]>[] = [
    ...managed.map(({ Name }) => probeDriver(finder, Name, "networkdriver")),
    ...[...legacy].map((name) => probeDriver(finder, name, "NetworkDriver")),
    ...ipamDrivers.map(async (name) =>
      (await finder.find(name, "IpamDriver")).ok ? [{ type: pluginTypes.ipam, name }] : [],
    ),
  ];
  const found = probes.map((probe) => withinLimit(probe, probeLimitMs).catch(() => []));
  return (await Promise.all(found)).flat();
}

async function probeDriver(
  finder: PluginFinder,
  name: string,
  capability: string,
): Promise<readonly PluginDescription[]> {
  const found = await finder.find(name, capability);
  if (!found.ok) return [];
  const signal = AbortSignal.timeout(probeLimitMs);
  const call = { path: "/NetworkDriver.GetCapabilities", headers: pluginHeaders, body: "" };
  const { Scope } = JSON.parse(
    await post({ ...found.value.address, ...call, signal, answerBytesMax }),
  );
  return [{ type: Scope === "global" ? pluginTypes.global : pluginTypes.network, name }];
}
