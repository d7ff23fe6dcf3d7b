// The peers that a node cannot reach over overlay networks, reported as engine labels.
import type { EngineDescription } from "@swarmkit/proto/types";
import { reportedLabels } from "../labels.ts";

export interface PathFault {
  /** `silent`: the peer does not respond at all. `large`: it responds only to small packets. `lossy`: many probes are lost. */
  readonly kind: "silent" | "large" | "lossy";
  /** The network in which the probe failed. Empty if the node does not report it. */
  readonly networkId: string;
}

/** Both label prefixes are followed by the peer's node ID. */
const kindPrefix = reportedLabels.path;
const networkPrefix = reportedLabels.pathNetwork;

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

/** Returns the faults keyed by the peer's node ID. */
export function pathFaultsOf(
  engine: EngineDescription | undefined,
): ReadonlyMap<string, PathFault> {
  const labels = engine?.labels ?? {};
  const entries = Object.entries(labels).flatMap(([label, value]) => {
    if (!label.startsWith(kindPrefix)) return [];
    const nodeId = label.slice(kindPrefix.length);
    const fault: PathFault = {
      kind: value === "large" || value === "lossy" ? value : "silent",
      networkId: labels[`${networkPrefix}${nodeId}`] ?? "",
    };
    return [[nodeId, fault] as const];
  });
  return new Map(entries);
}
