// A hook inherits its service's reservations, and would wait forever for a node that only its own service fills. It
// therefore borrows what a node lacks from one of the service's tasks there. The assigned task reserves only the rest,
// so no node is overcommitted on record, and the lender's replacement still fits while the hook runs.
import type { GenericResource, Task } from "@swarmkit/proto/types";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { toGenericRequest } from "./generic-resources.ts";
import type { NodeInfo } from "./node-info.ts";

/** Returns the service from which the task may borrow. Cron runs have one too, but it has no tasks. */
export function lenderIdOf({ serviceAnnotations }: Task): string | undefined {
  return ownerIdOf({ annotations: serviceAnnotations });
}

/** Returns the task's spec with the reservations that it would have on the node. */
export function borrowReservations(task: Task, node: NodeInfo): Task["spec"] {
  const { spec } = task;
  const wanted = spec.resources?.reservations;
  const lenderId = wanted && lenderIdOf(task);
  const lent = lenderId === undefined ? undefined : node.findShareOf(lenderId);
  if (wanted === undefined || lent === undefined) return spec;
  const reduce = (amount: number, fits: boolean, loan: number): number =>
    fits ? amount : Math.max(0, amount - loan);
  const generic = wanted.generic.flatMap((resource): readonly GenericResource[] => {
    if (resource.discreteResourceSpec === undefined) return [resource];
    const { kind, value: amount } = resource.discreteResourceSpec;
    const fits = node.hasEnoughGeneric(toGenericRequest([resource]));
    const value = reduce(amount, fits, countKind(lent.generic, kind));
    return value === 0 ? [] : [{ discreteResourceSpec: { kind, value } }];
  });
  const { memoryBytes, nanoCpus } = wanted;
  const reservations = {
    nanoCpus: reduce(nanoCpus, nanoCpus <= node.nanoCpusAvailable, lent.nanoCpus),
    memoryBytes: reduce(memoryBytes, memoryBytes <= node.memoryBytesAvailable, lent.memoryBytes),
    generic,
  };
  return { ...spec, resources: { ...spec.resources, reservations } };
}

function countKind(resources: readonly GenericResource[], kind: string): number {
  let count = 0;
  for (const { namedResourceSpec: named, discreteResourceSpec: discrete } of resources) {
    if (named?.kind === kind) count += 1;
    if (discrete?.kind === kind) count += discrete.value;
  }
  return count;
}
