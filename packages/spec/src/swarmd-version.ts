// The version of swarmd that a node runs. SwarmKit has no field for it, and Go managers drop unknown fields, so it is
// an engine label, which every manager and store preserves.
import type { Node, NodeDescription } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "./labels.ts";

/** An engine label whose value is the version. */
export const swarmdVersionLabel: string = reportedLabels.version;

/** Adds the swarmd version to a node description. */
export function withSwarmdVersion<T extends Pick<NodeDescription, "engine">>(
  description: T,
  version: string,
): T {
  const { engine } = description;
  if (engine === undefined) return description;
  const labels = { ...engine.labels, [swarmdVersionLabel]: version };
  return { ...description, engine: { ...engine, labels } };
}

/** Whether the node is a Docker Engine with overlay support, which exchanges network state with its peers by gossip. */
export function usesGossip(node: Node): boolean {
  const plugins = node.description?.engine?.plugins ?? [];
  const supportsOverlay = plugins.some(
    ({ type, name }) => type === "Network" && name === "overlay",
  );
  return supportsOverlay && swarmdVersionOf(node) === "";
}

/** Returns an empty string for Docker and Go SwarmKit nodes, and for a swarmd that does not report its version. */
export function swarmdVersionOf({ description }: Node): string {
  return readLabel(description?.engine?.labels, swarmdVersionLabel) ?? "";
}

// The name that earlier releases exported.
export { usesGossip as carriesByGossip };
