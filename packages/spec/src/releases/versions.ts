// A version is what a service's tasks run. The rest of a spec configures the service as a whole.

import { getCodec } from "@swarmkit/proto";
import type { Any, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { isEqual } from "../equal.ts";
import { ignoreKeptMounts } from "../local-data/kept-mounts.ts";

const specType = "docker.swarmkit.v1.ServiceSpec";

/** Whether both run the same software with the same settings, wherever they run and however they log in to the registry. */
export function isSameVersion(left: TaskSpec, right: TaskSpec): boolean {
  const versionOf = (task: TaskSpec): TaskSpec => ({
    ...task,
    container: task.container && { ...task.container, pullOptions: undefined },
    placement: undefined,
  });
  return left === right || isEqual(...ignoreKeptMounts(versionOf(left), versionOf(right)));
}

/** Keeps the settings of the service as a whole, including its networks, for the record of a hold. */
export function toSettingsPayload(spec: ServiceSpec): Any {
  const task = getCodec("TaskSpec").create({ networks: spec.task.networks });
  return toSpecPayload({ ...spec, task });
}

export function toSpecPayload(spec: ServiceSpec): Any {
  return { typeUrl: specType, value: getCodec("ServiceSpec").encode(spec) };
}

export function readSpecPayload(payload: Any | undefined): ServiceSpec | undefined {
  if (payload?.typeUrl !== specType) return undefined;
  try {
    return getCodec("ServiceSpec").decode(payload.value);
  } catch {
    // An administrator can edit records, and a damaged one must not stop every leader.
    return undefined;
  }
}
