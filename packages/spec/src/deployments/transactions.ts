// The limits and conventions of ApplyChanges.
import type { ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { listFeatures, listReportedManagers } from "../policies/mixed-managers.ts";
import type { SwarmState } from "../swarm-state.ts";

/** A change may scan every service, and the leader does nothing else during a transaction. */
export const transactionChangesMax = 100;

/** A manager lists this among its features if its scheduler waits for the tasks of a replaced service. */
export const deploymentsFeature = "deployments";

/** Any manager can become the leader while the old tasks are stopping. */
export function canReplaceAtomically(state: SwarmState): boolean {
  const managers = listReportedManagers(state.find("node", { by: "all" }));
  return managers.every((it) => listFeatures(it).includes(deploymentsFeature));
}

/** Whether both mount a volume or path to which at least one of them writes. */
export function sharesStorage(left: TaskSpec, right: TaskSpec): boolean {
  return (left.container?.mounts ?? []).some(({ source, readonly }) =>
    right.container?.mounts.some(
      (one) => source !== "" && one.source === source && !(readonly && one.readonly),
    ),
  );
}

/** Replaces references to networks, secrets and configs. */
export function replaceIds(
  specs: readonly ServiceSpec[],
  ids: ReadonlyMap<string, string>,
): readonly ServiceSpec[] {
  const replace = (id: string): string => ids.get(id) ?? id;
  return specs.map((spec) => {
    const { task } = spec;
    const networks = task.networks.map((one) => ({ ...one, target: replace(one.target) }));
    const privileges = task.container?.privileges;
    const config = privileges?.credentialSpec?.config;
    const container = task.container && {
      ...task.container,
      secrets: task.container.secrets.map((one) => ({ ...one, secretId: replace(one.secretId) })),
      configs: task.container.configs.map((one) => ({ ...one, configId: replace(one.configId) })),
      ...(privileges &&
        config && { privileges: { ...privileges, credentialSpec: { config: replace(config) } } }),
    };
    return { ...spec, task: { ...task, networks, container } };
  });
}
