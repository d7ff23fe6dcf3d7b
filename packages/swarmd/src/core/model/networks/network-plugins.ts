// Decides from a node's description whether the node can create a network that uses --config-from.
import type { NetworkSpec, Node } from "@swarmkit/proto/types";
import { driverOf } from "@swarmkit/spec";
import { readLabel, reportedLabels } from "@swarmkit/spec/labels";
import { diagnoses } from "@swarmkit/spec/placement";
import { hasFeature } from "@swarmkit/spec/policies";
import { isPluginNamed } from "../plugin-name.ts";

/** Plugin types in a node's description. `global` is swarmd's addition, for network drivers with global scope. */
export const pluginTypes = {
  network: "Network",
  global: "GlobalNetwork",
  ipam: "ipamdriver",
} as const;

export function hasDriver(
  { description }: Node,
  kind: "network" | "global",
  driver: string,
): boolean {
  return (description?.engine?.plugins ?? []).some(
    ({ name, type }) => type === pluginTypes[kind] && isPluginNamed(name, driver),
  );
}

/** Returns what the node lacks for the network. Docker and older swarmd nodes do not report that, and pass. */
export function diagnoseConfigFrom(node: Node, spec: NetworkSpec): string | undefined {
  if (!spec.network || !hasFeature(node, "config-networks")) return undefined;
  const { labels, plugins = [] } = node.description?.engine ?? {};
  const ipam = readLabel(labels, reportedLabels.configNetwork + spec.network);
  // This comes first, because a node without config-only networks does not look for legacy plugins.
  if (ipam === undefined) return `${diagnoses.configNetwork} ${spec.network}`;
  const driver = driverOf(spec);
  if (hasDriver(node, "global", driver)) return `${diagnoses.globalDriver} ${driver}`;
  if (!hasDriver(node, "network", driver)) return `without network driver ${driver}`;
  // The engine does not add a tag to the name of an IPAM driver.
  const hasIpam = plugins.some(({ name, type }) => type === pluginTypes.ipam && name === ipam);
  return ipam === "" || hasIpam ? undefined : `${diagnoses.ipamDriver} ${ipam}`;
}
