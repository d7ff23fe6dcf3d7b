// An administrator may have deployed a deployer's service with registry credentials that open other repositories too.
import type { Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import { keepCredentials } from "@swarmkit/spec/pods";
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
  const mayKeep = (image: string, old: string): boolean =>
    repositoryOf(image) === repositoryOf(old);
  return { ...spec, task: keepCredentials(spec.task, current?.task, mayKeep) };
}

function repositoryOf(image: string): string | undefined {
  const name = parseImageName(image);
  return name && `${name.registry}/${name.repository}`;
}
