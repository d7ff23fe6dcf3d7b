// Whether a node preserves the client's source IP for connections through the routing mesh. SwarmKit has no field for
// this, so it is an engine label.
import type { Node, NodeDescription } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "./labels.ts";

/** An engine label. */
export const meshCallersLabel: string = reportedLabels.meshCallers;

/** Marks a node as preserving the source IP when it forwards connections to its tasks. */
export function withMeshCallers<T extends Pick<NodeDescription, "engine">>(description: T): T {
  const { engine } = description;
  if (engine === undefined) return description;
  const labels = { ...engine.labels, [meshCallersLabel]: "true" };
  return { ...description, engine: { ...engine, labels } };
}

export function doesTakeCallers({ description }: Node): boolean {
  return readLabel(description?.engine?.labels, meshCallersLabel) === "true";
}
