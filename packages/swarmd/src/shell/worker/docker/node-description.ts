import type { EngineDescription, GenericResource, PluginDescription } from "@swarmkit/proto/types";
import { overlayDriver } from "@swarmkit/spec";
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
import type { PluginInfo } from "dockerode";
import type { ExecutorDescription } from "../executor/port.ts";
import type { DockerGenericResource, DockerInfo } from "./engine.ts";

/** SwarmKit's names for the capabilities of managed plug-ins; others keep their own. */
const capabilityTypes: Readonly<Record<string, string>> = {
  volumedriver: "Volume",
  networkdriver: "Network",
};

/** Whether this node carries the swarm's overlay networks, and what keeps it from that. */
export interface OverlayFacts {
  readonly hasOverlays: boolean;
  readonly hindrance?: string | undefined;
  /** Nodes that it does not reach there. */
  readonly pathFaults?: ReadonlyMap<string, PathFault> | undefined;
  /** With which others encrypt for it. */
  readonly tunnelKey?: string | undefined;
  /** Published ports that do not lead to their services there. */
  readonly takenPorts?: TakenPorts | undefined;
  readonly problems?: NetworkProblems | undefined;
}

/** The engine's host as SwarmKit's agent describes it. */
export function toDescription(
  info: DockerInfo,
  plugins: readonly PluginInfo[],
  overlays: OverlayFacts = { hasOverlays: false },
): ExecutorDescription {
  const labels = (info.Labels ?? []).map((label): [string, string] => {
    const [key = "", ...rest] = label.split("=");
    return [key, rest.join("=")];
  });
  const engine = {
    engineVersion: info.ServerVersion,
    labels: Object.fromEntries(labels),
    plugins: toPlugins(info, plugins, overlays.hasOverlays),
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

function withOverlayFacts(plain: EngineDescription, facts: OverlayFacts): EngineDescription {
  let engine = withNetworkHindrance(plain, facts.hindrance);
  engine = withPathFaults(engine, facts.pathFaults ?? new Map());
  engine = withTakenPorts(engine, facts.takenPorts ?? new Map());
  engine = withNetworkProblems(engine, facts.problems ?? new Map());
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
 * Built-in and managed plug-ins that tasks can use, sorted: equal engines give equal descriptions. The engine's own
 * overlays belong to Docker's swarm mode, and count only when this node carries the swarm's itself.
 */
function toPlugins(
  info: DockerInfo,
  managed: readonly PluginInfo[],
  hasOverlays: boolean,
): PluginDescription[] {
  const plugins = [
    ...["Volume", "Network", "Authorization", "Log"].flatMap((type) =>
      (info.Plugins[type] ?? []).map((name) => ({ type, name })),
    ),
    ...managed.filter(({ Enabled }) => Enabled).flatMap(toManagedPlugins),
  ];
  const usable = plugins.filter(
    ({ type, name }) => type !== "Network" || name !== overlayDriver || hasOverlays,
  );
  const unique = new Map(usable.map((plugin) => [`${plugin.type} ${plugin.name}`, plugin]));
  return [...unique.keys()].sort().flatMap((key) => unique.get(key) ?? []);
}

function toManagedPlugins({ Name, Config }: PluginInfo): PluginDescription[] {
  // `docker.volumedriver/1.0`; the typings call the list `any`.
  const types: readonly string[] = Config?.Interface?.Types ?? [];
  return types.map((type) => {
    const capability = type.replace(/^docker\./, "").replace(/\/.*$/, "");
    return { type: capabilityTypes[capability] ?? capability, name: Name };
  });
}
