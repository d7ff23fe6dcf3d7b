// The reason why a node does not support overlay networks, or does not support encrypted ones alongside Docker nodes.
// SwarmKit has no field for this, so it is an engine label, like the swarmd version.
import type { EngineDescription } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "../labels.ts";

const label = reportedLabels.networks;
/** The reason is kept short, because it appears in tables and managers store it for every node. */
const charactersMax = 300;

export function withNetworkHindrance(
  engine: EngineDescription,
  reason: string | undefined,
): EngineDescription {
  if (reason === undefined) return engine;
  return { ...engine, labels: { ...engine.labels, [label]: reason.slice(0, charactersMax) } };
}

/** Returns an empty string if the node supports all overlay networks or reports no reason. */
export function networkHindranceOf(engine: EngineDescription | undefined): string {
  return readLabel(engine?.labels, label)?.slice(0, charactersMax) ?? "";
}
