// An administrator may have deployed a deployer's service with registry credentials that open other repositories too.
import type { Service, ServiceSpec, Task, TaskSpec } from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import { withoutCredentials } from "@swarmkit/spec/releases";

export function hideServiceAuth(service: Service): Service {
  const { previousSpec, spec } = service;
  return {
    ...service,
    spec: withoutCredentials(spec),
    previousSpec: previousSpec && withoutCredentials(previousSpec),
  };
}

export function hideTaskAuth(task: Task): Task {
  const { container } = task.spec;
  if (container?.pullOptions === undefined) return task;
  return { ...task, spec: { ...task.spec, container: { ...container, pullOptions: undefined } } };
}

/** A deployer cannot send the credentials back, so they stay for as long as the image comes from the same repository. */
export function keepAuth(spec: ServiceSpec, current: ServiceSpec | undefined): ServiceSpec {
  const { container } = spec.task;
  const pullOptions = current?.task.container?.pullOptions;
  if (container === undefined || pullOptions === undefined || container.pullOptions?.registryAuth)
    return spec;
  if (repositoryOf(spec.task) !== repositoryOf(current?.task)) return spec;
  return { ...spec, task: { ...spec.task, container: { ...container, pullOptions } } };
}

function repositoryOf(task: TaskSpec | undefined): string | undefined {
  const name = parseImageName(task?.container?.image ?? "");
  return name && `${name.registry}/${name.repository}`;
}
