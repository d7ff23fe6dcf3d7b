import type { DeepPartial, Resources } from "../../../packages/proto/gen/types.ts";
import { reportedLabels } from "../../../packages/spec/src/labels.ts";
import { featureLabel, leaderFeatures } from "../../../packages/spec/src/policies/index.ts";

export type Room = "all" | "half";

/** Returns an agent's resources. They vary between agents and are too small to fit every possible workload. */
export function resourcesOf(agentName: string, room: Room): DeepPartial<Resources> {
  const isEven = Number(agentName.slice(-1)) % 2 === 0;
  const units = room === "all" ? 2 : 1;
  return {
    nanoCpus: (isEven ? 2e9 : 1e9) * units,
    memoryBytes: (isEven ? 1 : 3) * units * 2 ** 29,
    generic: isEven
      ? [{ discreteResourceSpec: { kind: "gpu", value: units } }]
      : ["red", "green"]
          .slice(0, units)
          .map((value) => ({ namedResourceSpec: { kind: "gpu", value } })),
  };
}

/** The engine labels of a current swarmd. */
export const features: Readonly<Record<string, string>> = {
  [reportedLabels.features]: leaderFeatures.join(","),
  [featureLabel("fencing")]: "true",
  [featureLabel("readiness")]: "true",
};

/** Agents alternate between two zones. */
export function zoneOf(agentName: string): string {
  return `zone-${Number(agentName.split("-").at(-1)) % 2}`;
}
