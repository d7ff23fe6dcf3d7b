// Says which stack an object or a name belongs to.
import type { Network, Service, Task } from "@swarmkit/proto/types";
import { isIngress } from "@swarmkit/spec";
import { gatewayName } from "@swarmkit/spec/gateway";
import { readLabel } from "@swarmkit/spec/labels";
import { deploymentRecords } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackLabel, stackOf } from "@swarmkit/spec/stack";
import { listClaims, listObjectClaims, type ObjectKind } from "../records/claims.ts";
import { listRecords } from "../records/records.ts";
import type { ReadView, Tables } from "../store/types.ts";
import type { Scope } from "./scope.ts";

type Described = Pick<Service["spec"], "annotations">;

const namedTables = ["service", "network", "secret", "config", "volume"] as const;

export function ownsStack({ user }: Scope, stack: string | undefined): stack is string {
  return stack !== undefined && user.stacks.includes(stack);
}

/** Whether an object has the label of one of the user's stacks. */
export function ownsObject(scope: Scope, object: { readonly spec: Described }): boolean {
  return ownsStack(scope, stackOf(object));
}

/** The run of a cron job or a hook has no stack label, and belongs to its owner's stack. */
export function findServiceStack(view: ReadView, spec: Described): string | undefined {
  const ownerId = ownerIdOf(spec);
  const labeled = ownerId === undefined ? spec : view.get("service", ownerId)?.spec;
  return labeled && (stackOf({ spec: labeled }) ?? findBorrower(view, labeled));
}

/** A copy that was restored from a backup is lent to the original's stack. */
export function findBorrower(view: ReadView, { annotations }: Described): string | undefined {
  return listClaims(view, "service", annotations.name).find(
    ({ isLent, objectId }) => isLent && view.get("service", objectId),
  )?.stack;
}

export function findOwner(
  view: ReadView,
  kind: "service" | "volume",
  name: string,
): string | undefined {
  return listClaims(view, kind, name)[0]?.stack;
}

/** Returns the stacks that may use an object. */
export function listUserStacks(
  view: ReadView,
  kind: ObjectKind,
  object: Tables[ObjectKind],
): readonly string[] {
  const shared = listObjectClaims(view, kind, object).filter(({ isShared }) => isShared);
  return [stackOf(object) ?? [], shared.map(({ stack }) => stack)].flat();
}

export function seesObject(scope: Scope, kind: ObjectKind, object: Tables[ObjectKind]): boolean {
  return listUserStacks(scope.view, kind, object).some((stack) => ownsStack(scope, stack));
}

/** A task that outlives its service keeps the stack that the service had when the task was created. */
export function findTaskStack(view: ReadView, task: Task): string | undefined {
  const spec = view.get("service", task.serviceId)?.spec;
  const stack = findServiceStack(view, spec ?? { annotations: task.serviceAnnotations });
  // Removing a service removes its runs too, and only their containers' label remains.
  const isOrphanedRun =
    spec === undefined && ownerIdOf({ annotations: task.serviceAnnotations }) !== undefined;
  return stack ?? (isOrphanedRun ? readLabel(task.spec.container?.labels, stackLabel) : undefined);
}

export function ownsService(scope: Scope, { spec }: Service): boolean {
  return ownsStack(scope, findServiceStack(scope.view, spec));
}

export function ownsTask(scope: Scope, task: Task): boolean {
  return ownsStack(scope, findTaskStack(scope.view, task));
}

/** A removed service is known by its remaining tasks. */
export function ownsServiceId(scope: Scope, serviceId: string): boolean {
  const service = scope.view.get("service", serviceId);
  if (service !== undefined) return ownsService(scope, service);
  const [task] = serviceId === "" ? [] : scope.view.find("task", { by: "service", serviceId });
  return task !== undefined && ownsTask(scope, task);
}

/** For the records and events that outlive their service. */
export function ownsServiceName(scope: Scope, name: string): boolean {
  const [service] = scope.view.find("service", { by: "name", name });
  return service === undefined ? ownsName(scope, name, "service") : ownsService(scope, service);
}

export function seesNetwork(scope: Scope, network: Network): boolean {
  return (
    seesObject(scope, "network", network) ||
    isIngress(network) ||
    network.spec.annotations.name === gatewayName
  );
}

/** Without a record, the name must be in the namespace of one of the user's stacks. */
export function ownsName(scope: Scope, name: string, kind?: "service" | "volume"): boolean {
  const owner = kind && findOwner(scope.view, kind, name);
  if (owner !== undefined) return ownsStack(scope, owner);
  return scope.user.stacks.some((stack) => isNameOf(scope.view, stack, name));
}

export function isNameOf(view: ReadView, stack: string, name: string): boolean {
  return name.startsWith(`${stack}_`) && findRivalStack(view, stack, name) === undefined;
}

/** `shop_eu_db` has the prefix of the stack `shop`, but belongs to `shop_eu` if that stack exists. Returns such a stack. */
export function findRivalStack(view: ReadView, stack: string, name: string): string | undefined {
  return [...name.matchAll(/_/g)]
    .filter(({ index }) => index > stack.length)
    .flatMap(({ index }) => listSpellings(view, name.slice(0, index)))[0];
}

/** Returns the existing stacks that have this name, in any case. */
export function listSpellings(view: ReadView, stack: string): readonly string[] {
  const query = { by: "name-prefix", prefix: `${stack}_` } as const;
  const labeled = namedTables.flatMap((table) =>
    view.find(table, query).flatMap((object) => stackOf(object) ?? []),
  );
  const deployed = [...listRecords(view, deploymentRecords, stack)].flatMap(([name, { cause }]) =>
    cause === "remove" ? [] : [name],
  );
  return [...new Set([...labeled, ...deployed])].filter(
    (other) => other.toLowerCase() === stack.toLowerCase(),
  );
}
