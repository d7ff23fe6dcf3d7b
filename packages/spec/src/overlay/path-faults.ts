// Nodes that another one does not reach in the swarm's networks: the node's engine has labels for each.
import type { EngineDescription } from "@swarmkit/proto/types";

export interface PathFault {
  /** `silent`: the node does not answer at all. `large`: it answers small packets only. */
  readonly kind: "silent" | "large";
  /** The network in which the probe failed. Empty if the node does not say. */
  readonly networkId: string;
}

/** Both come before the id of the other node. */
const kindPrefix = "swarmkit.ts.path.";
const networkPrefix = "swarmkit.ts.path-network.";

export function withPathFaults(
  engine: EngineDescription,
  faults: ReadonlyMap<string, PathFault>,
): EngineDescription {
  if (faults.size === 0) return engine;
  const labels = [...faults].flatMap(([nodeId, { kind, networkId }]) => [
    [`${kindPrefix}${nodeId}`, kind],
    [`${networkPrefix}${nodeId}`, networkId],
  ]);
  return { ...engine, labels: { ...engine.labels, ...Object.fromEntries(labels) } };
}

/** By the ids of the other nodes. */
export function pathFaultsOf(
  engine: EngineDescription | undefined,
): ReadonlyMap<string, PathFault> {
  const labels = engine?.labels ?? {};
  const entries = Object.entries(labels).flatMap(([label, value]) => {
    if (!label.startsWith(kindPrefix)) return [];
    const nodeId = label.slice(kindPrefix.length);
    const fault: PathFault = {
      kind: value === "large" ? "large" : "silent",
      networkId: labels[`${networkPrefix}${nodeId}`] ?? "",
    };
    return [[nodeId, fault] as const];
  });
  return new Map(entries);
}
