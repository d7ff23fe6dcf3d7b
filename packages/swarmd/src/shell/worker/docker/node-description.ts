import type { EngineDescription, GenericResource, PluginDescription } from "@swarmkit/proto/types";
import { overlayDriver } from "@swarmkit/spec";
import { type HostFault, withHostFaults } from "@swarmkit/spec/fitness";
import { type Labels, type Limit, reportedLabels } from "@swarmkit/spec/labels";
import {
  type NetworkProblems,
  type PathFault,
  type TakenPorts,
  withNetworkHindrance,
  withNetworkProblems,
  withPathFaults,
  withTakenPorts,
  withTunnelKey,
} from "@swarmkit/spec/overlay";
import { builtInFeatures, featureLabel, type NodeFeature } from "@swarmkit/spec/policies";
import type { PluginInfo } from "dockerode";
import type { ExecutorDescription } from "../executor/port.ts";
import type { DockerGenericResource, DockerInfo } from "./engine-info.ts";
import type { ConfigNetworkFacts } from "./networks/config-networks.ts";

/** SwarmKit's names for the capabilities of managed plugins. Other capabilities keep their names. */
const capabilityTypes: Readonly<Record<string, string>> = {
  volumedriver: "Volume",
  networkdriver: "Network",
};

/** Whether this node supports overlay networks, and any problems with them. */
export interface OverlayFacts {
  readonly hasOverlays: boolean;
  readonly hindrance?: string | undefined;
  /** The nodes that this node cannot reach over overlay networks. */
  readonly pathFaults?: ReadonlyMap<string, PathFault> | undefined;
  /** This node's WireGuard public key. */
  readonly tunnelKey?: string | undefined;
  /** Published ports that are in use by other programs on this node. */
  readonly takenPorts?: TakenPorts | undefined;
  readonly hostFaults?: readonly HostFault[] | undefined;
  readonly problems?: NetworkProblems | undefined;
}

/** Describes the engine's host in the same way as Go SwarmKit's agent. */
export function toDescription(
  info: DockerInfo,
  plugins: readonly PluginInfo[],
  overlays: OverlayFacts = { hasOverlays: false },
  configured: ConfigNetworkFacts = { labels: {}, plugins: [] },
): ExecutorDescription {
  const labels = (info.Labels ?? []).map((label): [string, string] => {
    const [key = "", ...rest] = label.split("=");
    return [key, rest.join("=")];
  });
  const engine = {
    engineVersion: info.ServerVersion,
    labels: { ...Object.fromEntries(labels), ...configured.labels, ...toLimitLabels(info) },
    plugins: toPlugins(info, plugins, configured.plugins, overlays.hasOverlays),
  };
  return {
    hostname: info.Name,
    platform: { architecture: info.Architecture, os: info.OSType },
    resources: {
      nanoCpus: info.NCPU * 1e9,
      memoryBytes: info.MemTotal,
      generic: (info.GenericResources ?? []).map(toGenericResource),
    },
    engine: withOverlayFacts(engine, overlays),
  };
}

function toLimitLabels(info: DockerInfo): Labels {
  const isEnforced: Readonly<Record<Limit, boolean | undefined>> = {
    cpu: info.CpuCfsQuota,
    memory: info.MemoryLimit,
    pids: info.PidsLimit,
    swap: info.MemoryLimit && info.SwapLimit,
    swappiness: info.CgroupVersion !== "2" && info.MemoryLimit,
  };
  const discarded = Object.entries(isEnforced).flatMap(([limit, is]) =>
    is === false ? limit : [],
  );
  return discarded.length === 0 ? {} : { [reportedLabels.discardedLimits]: discarded.join() };
}

export function withFeatures(
  description: ExecutorDescription,
  features: readonly NodeFeature[],
  devices: readonly GenericResource[],
): ExecutorDescription {
  const { engine, resources } = description;
  const labels = [...builtInFeatures, ...features].map((feature) => [
    featureLabel(feature),
    "true",
  ]);
  return {
    ...description,
    engine: engine && { ...engine, labels: { ...engine.labels, ...Object.fromEntries(labels) } },
    resources: resources && { ...resources, generic: [...resources.generic, ...devices] },
  };
}

function withOverlayFacts(plain: EngineDescription, facts: OverlayFacts): EngineDescription {
  let engine = withNetworkHindrance(plain, facts.hindrance);
  engine = withPathFaults(engine, facts.pathFaults ?? new Map());
  engine = withTakenPorts(engine, facts.takenPorts ?? new Map());
  engine = withNetworkProblems(engine, facts.problems ?? new Map());
  engine = withHostFaults(engine, facts.hostFaults ?? []);
  return withTunnelKey(engine, facts.hasOverlays ? facts.tunnelKey : undefined);
}

function toGenericResource({
  NamedResourceSpec: named,
  DiscreteResourceSpec: discrete,
}: DockerGenericResource): GenericResource {
  return {
    ...(named && { namedResourceSpec: { kind: named.Kind, value: named.Value } }),
    ...(discrete && { discreteResourceSpec: { kind: discrete.Kind, value: discrete.Value } }),
  };
}

/**
 * Lists the plugins that tasks can use, sorted so that the description is stable. The engine's
 * overlay driver belongs to Docker's swarm mode, so it is listed only if swarmd provides overlay networks itself.
 */
function toPlugins(
  info: DockerInfo,
  managed: readonly PluginInfo[],
  probed: readonly PluginDescription[],
  hasOverlays: boolean,
): PluginDescription[] {
  const plugins = [
    ...["Volume", "Network", "Authorization", "Log"].flatMap((type) =>
      (info.Plugins[type] ?? []).map((name) => ({ type, name })),
    ),
    ...managed.filter(({ Enabled }) => Enabled).flatMap(toManagedPlugins),
    ...probed,
  ];
  const usable = plugins.filter(
    ({ type, name }) => type !== "Network" || name !== overlayDriver || hasOverlays,
  );
  const unique = new Map(usable.map((plugin) => [`${plugin.type} ${plugin.name}`, plugin]));
  return [...unique.keys()].sort().flatMap((key) => unique.get(key) ?? []);
}

function toManagedPlugins({ Name, Config }: PluginInfo): PluginDescription[] {
  // For example, `docker.volumedriver/1.0`. dockerode types the list as `any`.
  const types: readonly string[] = Config?.Interface?.Types ?? [];
  return types.map((type) => {
    const capability = type.replace(/^docker\./, "").replace(/\/.*$/, "");
    return { type: capabilityTypes[capability] ?? capability, name: Name };
  });
}
