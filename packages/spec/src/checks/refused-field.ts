// Finds the field that caused a validation error, so that a client can point to a line in the user's file. It works by
// elimination, so it covers every rule without the rules having to name their fields.
import type { ContainerSpec, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";

type Reset = (spec: ServiceSpec) => ServiceSpec;

function resetTask(part: Partial<TaskSpec>): Reset {
  return (spec) => ({ ...spec, task: { ...spec.task, ...part } });
}

function resetContainer(part: Partial<ContainerSpec>): Reset {
  return (spec) => {
    const { container } = spec.task;
    return resetTask({ container: container && { ...container, ...part } })(spec);
  };
}

/** For each field, a function that resets it to a value that passes every rule. */
const resets: Readonly<Record<string, Reset>> = {
  "annotations.labels": (spec) => ({ ...spec, annotations: { ...spec.annotations, labels: {} } }),
  "task.container.image": resetContainer({ image: "image" }),
  "task.container.hostname": resetContainer({ hostname: "" }),
  "task.container.env": resetContainer({ env: [] }),
  "task.container.labels": resetContainer({ labels: {} }),
  "task.container.mounts": resetContainer({ mounts: [] }),
  "task.container.healthcheck": resetContainer({ healthcheck: undefined }),
  "task.container.configs": resetContainer({ configs: [] }),
  "task.container.secrets": resetContainer({ secrets: [] }),
  "task.resources": resetTask({ resources: undefined }),
  "task.restart": resetTask({ restart: undefined }),
  "task.placement": resetTask({ placement: undefined }),
  "task.networks": resetTask({ networks: [] }),
  replicated: (spec) => ({ ...spec, replicated: spec.replicated && { replicas: 1 } }),
  update: (spec) => ({ ...spec, update: undefined }),
  endpoint: (spec) => ({ ...spec, endpoint: undefined }),
};

/**
 * Returns the path of the field, such as `task.placement`, whose reset stops `check` from returning `message`. Returns
 * an empty string if no single field is responsible.
 */
export function findRefusedField(
  spec: ServiceSpec,
  message: string,
  check: (spec: ServiceSpec) => string | undefined,
): string {
  return Object.entries(resets).find(([, reset]) => check(reset(spec)) !== message)?.[0] ?? "";
}
