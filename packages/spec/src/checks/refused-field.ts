// Finds the field that a refusal is about, so that a client can point at a line of the user's file. It works by
// elimination, and therefore for every rule, without the rules having to name their fields.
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

/** Each field with a way to give it a value that no rule refuses. */
const resets: Readonly<Record<string, Reset>> = {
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
 * The path of the field without which `check` no longer returns `message`, such as `task.placement`. Empty when no
 * single field is at fault.
 */
export function findRefusedField(
  spec: ServiceSpec,
  message: string,
  check: (spec: ServiceSpec) => string | undefined,
): string {
  return Object.entries(resets).find(([, reset]) => check(reset(spec)) !== message)?.[0] ?? "";
}
