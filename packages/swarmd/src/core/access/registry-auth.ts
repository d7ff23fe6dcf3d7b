// An administrator may have deployed a deployer's service with registry credentials that open other repositories too.
import type { PlannedChange, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { repositoryOf } from "@swarmkit/spec/images";
import {
  keepCredentials,
  listCredentialSources,
  withCurrentCredentials,
} from "@swarmkit/spec/pods";
import { withoutCredentials } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import type { Scope } from "./scope.ts";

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

/** A service that a rollback recreates takes its stack's credentials, before an earlier change removes their holder. */
export function restoreAuth<Request extends { readonly changes: readonly PlannedChange[] }>(
  request: Request,
  { user, view }: Scope,
): Request {
  const changes = request.changes.map((change) => {
    const { restoreService } = change;
    const given = restoreService?.spec;
    const stack = given && stackOf({ spec: given });
    if (!restoreService || !given || !stack || !user.stacks.includes(stack)) return change;
    const services = view.find("service", { by: "all" }).filter((one) => stackOf(one) === stack);
    const current = withCurrentCredentials(given, listCredentialSources(services), "repository");
    return { ...change, restoreService: { ...restoreService, spec: keepAuth(given, current) } };
  });
  return { ...request, changes };
}
