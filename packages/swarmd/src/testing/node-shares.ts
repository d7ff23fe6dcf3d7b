// Derives node resource usage from store objects, so that tests can check it independently of the scheduler.
import type { GenericResource, Node, Resources, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";

export interface NodeShare {
  /** Nano-CPUs, bytes of memory, and counts of generic resources by kind. */
  readonly amounts: ReadonlyMap<string, number>;
  /** Resources that are exclusive to one task per node: host ports and named resources. */
  readonly names: readonly string[];
}

const nothing: NodeShare = { amounts: new Map(), names: [] };

/** Returns the resources that a task holds. It holds them from assignment until it reaches a terminal state. */
export function shareOf(task: Task): NodeShare {
  const { state } = task.status;
  if (compareTaskStates(state, "ASSIGNED") < 0 || isTerminal(state)) return nothing;
  return {
    amounts: reservedBy(task),
    names: [...hostPortsOf(task), ...toNames(task.assignedGenericResources)],
  };
}

/** Returns a task's reservations, whether or not it is assigned. */
export function reservedBy({ spec }: Task): ReadonlyMap<string, number> {
  return toAmounts(spec.resources?.reservations);
}

export function hostPortsOf({ endpoint }: Task): readonly string[] {
  return (endpoint?.ports ?? [])
    .filter(({ publishMode, publishedPort }) => publishMode === "HOST" && publishedPort !== 0)
    .map(({ protocol, publishedPort }) => `port ${publishedPort}/${protocol}`);
}

/** Returns a node's total resources. Named resources are counted by kind. */
export function capacityOf({ description }: Node): ReadonlyMap<string, number> {
  return toAmounts(description?.resources);
}

/** Returns a node's current named resources. Tasks may still hold others that the node used to have. */
export function namedResourcesOf({ description }: Node): readonly string[] {
  return toNames(description?.resources?.generic ?? []);
}

function toNames(resources: readonly GenericResource[]): readonly string[] {
  return resources.flatMap(({ namedResourceSpec: named }) =>
    named === undefined ? [] : [`${named.kind} ${named.value}`],
  );
}

function toAmounts(resources: Resources | undefined): ReadonlyMap<string, number> {
  const amounts = new Map<string, number>();
  if (resources === undefined) return amounts;
  amounts.set("CPUs", resources.nanoCpus).set("memory", resources.memoryBytes);
  for (const resource of resources.generic) {
    const { kind, count } = toCount(resource);
    amounts.set(kind, (amounts.get(kind) ?? 0) + count);
  }
  return amounts;
}

function toCount({ namedResourceSpec: named, discreteResourceSpec: counted }: GenericResource): {
  readonly kind: string;
  readonly count: number;
} {
  return named === undefined
    ? { kind: counted?.kind ?? "", count: counted?.value ?? 0 }
    : { kind: named.kind, count: 1 };
}
