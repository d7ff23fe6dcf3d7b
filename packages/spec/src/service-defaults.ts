// Defaults for the unset fields of a service spec (swarmkit api/defaults/service.go).
import type {
  ContainerSpec,
  Placement,
  RestartPolicy,
  ServiceSpec,
  TaskSpec,
  UpdateConfig,
} from "@swarmkit/proto/types";
import { toDuration } from "./duration.ts";
import { isJob } from "./service-mode.ts";

/** How long a container may take to stop before it is killed. */
export const defaultStopGracePeriodMs = 10_000;

/** The delay before a failed task's replacement starts. */
export const defaultRestartDelayMs = 5000;

/** How long a new task is monitored for failure during a rolling update. */
export const defaultUpdateMonitorMs = 5000;

/** Applies when a spec has no restart policy. A policy without a condition means NONE, the enum's zero value. */
export const defaultRestartPolicy: RestartPolicy = {
  condition: "ANY",
  delay: toDuration(defaultRestartDelayMs),
  maxAttempts: 0,
};

/**
 * Applies when a spec has no update or rollback config: one task at a time. An explicit config with parallelism 0 means
 * all tasks at once.
 */
export const defaultUpdateConfig: UpdateConfig = {
  parallelism: 1,
  delay: { seconds: 0, nanos: 0 },
  failureAction: "PAUSE",
  monitor: toDuration(defaultUpdateMonitorMs),
  maxFailureRatio: 0,
  order: "STOP_FIRST",
};

/** Applies when a spec has no placement: any node, with no limit on tasks per node. */
export const defaultPlacement: Placement = {
  constraints: [],
  preferences: [],
  platforms: [],
  maxReplicas: 0,
};

/**
 * Returns the spec with all defaults filled in, as `GetService` does on request. No endpoint is added, because a client
 * that sent it back would cause all tasks to be replaced.
 */
export function insertDefaults(spec: ServiceSpec): ServiceSpec {
  return {
    ...spec,
    task: insertTaskDefaults(spec.task),
    // Jobs may not have an update config, so adding one would make the spec invalid to send back.
    update: isJob(spec) ? spec.update : insertUpdateDefaults(spec.update),
    rollback: insertUpdateDefaults(spec.rollback),
  };
}

function insertTaskDefaults(task: TaskSpec): TaskSpec {
  const restart = task.restart ?? defaultRestartPolicy;
  return {
    ...task,
    container: task.container && insertContainerDefaults(task.container),
    resources: task.resources ?? {},
    restart: { ...restart, delay: restart.delay ?? defaultRestartPolicy.delay },
    placement: task.placement ?? defaultPlacement,
  };
}

function insertContainerDefaults(container: ContainerSpec): ContainerSpec {
  return {
    ...container,
    stopGracePeriod: container.stopGracePeriod ?? toDuration(defaultStopGracePeriodMs),
    pullOptions: container.pullOptions ?? { registryAuth: "" },
    dnsConfig: container.dnsConfig ?? { nameservers: [], search: [], options: [] },
  };
}

function insertUpdateDefaults(config: UpdateConfig | undefined): UpdateConfig {
  if (config === undefined) return defaultUpdateConfig;
  return { ...config, monitor: config.monitor ?? defaultUpdateConfig.monitor };
}
