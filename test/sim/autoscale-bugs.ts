// Deliberate bugs in autoscaling.
import { Stabilizer } from "../../packages/swarmd/src/core/autoscale/stabilizer.ts";
import { loadMs } from "./machine/load.ts";
import { noFaults, type PlantedBug, replace } from "./planted-bug.ts";
import type { RunConfig } from "./run-config.ts";

/** The load lasts many times longer than an ordinary run, so little else happens. */
export const autoscaling: Partial<RunConfig> = {
  ...noFaults,
  managersCount: 1,
  agentsCount: 2,
  clientsCount: 1,
  clientPauseMs: 20_000,
  rotationsCount: 0,
  hasServices: false,
  hasAutoscaling: true,
  hasMaintenance: false,
  hasNodeGroups: false,
  faultsMs: loadMs,
};

export const autoscaleBugs: readonly PlantedBug[] = [
  {
    title: "the autoscaler scales down without a stabilization window",
    breaks: ["no oscillation"],
    seedsMax: 3,
    config: autoscaling,
    spoil: () =>
      replace(Stabilizer.prototype, "stabilize", {
        value: (_: number, recommended: number) => recommended,
      }),
  },
];
