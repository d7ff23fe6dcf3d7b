// Deliberate bugs in node groups.
import { Census } from "../../packages/swarmd/src/core/node-groups/census.ts";
import { GroupScaler } from "../../packages/swarmd/src/core/node-groups/group-scaler.ts";
import { NodeGroupPlanner } from "../../packages/swarmd/src/core/node-groups/node-group-planner.ts";
import { Protection } from "../../packages/swarmd/src/core/node-groups/protection.ts";
import { ProviderCalls } from "../../packages/swarmd/src/core/node-groups/provider-calls.ts";
import { VolumeReports } from "../../packages/swarmd/src/core/node-groups/volume-reports.ts";
import { machineRecords } from "../../packages/swarmd/src/core/records/node-groups.ts";
import { listRecords, removeRecord } from "../../packages/swarmd/src/core/records/records.ts";
import { noFaults, type PlantedBug, replace } from "./planted-bug.ts";
import type { RunConfig } from "./run-config.ts";

export const withNodeGroups: Partial<RunConfig> = {
  managersCount: 3,
  agentsCount: 0,
  clientsCount: 1,
  rotationsCount: 0,
  hasServices: false,
  hasMaintenance: false,
  hasNodeGroups: true,
  faultsMs: 1000,
};

/** `patch` receives the real method, followed by the arguments. */
function plant(title: string, properties, [{ prototype }, method], patch): PlantedBug {
  const real = prototype[method];
  const value = function (...words) {
    return patch(real.bind(this), ...words);
  };
  return {
    title,
    breaks: [properties].flat(),
    seedsMax: 60,
    config: { ...withNodeGroups, ...noFaults },
    spoil: () => replace(prototype, method, { value }),
  };
}

const ignoring = (word: string) => (explain, machine) =>
  explain(machine)?.why.includes(word) ? undefined : explain(machine);

function forget(store, phase: string): void {
  for (const [name, machine] of listRecords(store, machineRecords))
    if (machine.phase === phase) store.update((tx) => removeRecord(tx, machineRecords, name));
}

export const groupBugs: readonly PlantedBug[] = [
  plant(
    "a node group replaces a manager that is down",
    "no manager deleted",
    [Protection, "explain"],
    ignoring("manager"),
  ),
  plant(
    "a node group ignores the volume index",
    "no data deleted",
    [Protection, "explain"],
    ignoring("volume"),
  ),
  plant(
    "a node group does not wait for a node's last volume report",
    "no data deleted",
    [VolumeReports, "plan"],
    (plan, ...words) =>
      plan(...words).map((job) => Object.assign(job, { node: { ...job.node, id: "manager-1" } })),
  ),
  plant(
    "a node group does not wait for a drain",
    "drain first",
    [VolumeReports, "take"],
    () => true,
  ),
  plant(
    "a node group keeps replacing nodes during an outage",
    "stop in an outage",
    [Census, "findOutage"],
    () => undefined,
  ),
  plant(
    "a node group calls its provider before the decision has committed",
    "only retired machines",
    [ProviderCalls, "plan"],
    (plan, group, world) => plan(group, { ...world, committed: world.store }),
  ),
  plant(
    "a node group's new leader forgets the machines that are booting",
    ["no duplicate machine", "no leaked machine"],
    [NodeGroupPlanner, "start"],
    (start, world) => {
      forget(world.store, "joining");
      return start(world);
    },
  ),
  plant(
    "a node group trusts the first listing that omits a deleted machine",
    "no leaked machine",
    [ProviderCalls, "finished"],
    (finished, job, result, world) => {
      finished(job, result, world);
      forget(world.store, "deleted");
    },
  ),
  plant(
    "a node group never finds a spare node",
    "group size",
    [GroupScaler, "takeAdvice"],
    (take) => ({ growBy: take().growBy }),
  ),
];
