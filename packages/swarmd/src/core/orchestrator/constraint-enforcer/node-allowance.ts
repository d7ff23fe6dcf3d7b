import type { GenericResource, Resources, Task } from "@swarmkit/proto/types";

/** Tracks the resources of a node that its tasks have not yet claimed. */
export class NodeAllowance {
  #nanoCpus: number;
  #memoryBytes: number;
  /** The count of each discrete resource kind, and 1 for each named resource (keyed `kind\0value`). */
  readonly #generic = new Map<string, number>();

  constructor(resources: Resources | undefined) {
    this.#nanoCpus = resources?.nanoCpus ?? 0;
    this.#memoryBytes = resources?.memoryBytes ?? 0;
    for (const { key, amount } of (resources?.generic ?? []).map(toAmount)) {
      this.#generic.set(key, (this.#generic.get(key) ?? 0) + amount);
    }
  }

  /**
   * Claims the task's reservations. If they are not all available, claims nothing and returns false. A resource kind
   * that changed between discrete and named counts as unavailable.
   */
  claim(task: Task): boolean {
    const nanoCpus = task.spec.resources?.reservations?.nanoCpus ?? 0;
    const memoryBytes = task.spec.resources?.reservations?.memoryBytes ?? 0;
    if (nanoCpus > 0 && nanoCpus > this.#nanoCpus) return false;
    if (memoryBytes > 0 && memoryBytes > this.#memoryBytes) return false;
    const claims = new Map<string, number>();
    for (const { key, amount } of task.assignedGenericResources.map(toAmount)) {
      claims.set(key, (claims.get(key) ?? 0) + amount);
    }
    for (const [key, amount] of claims) {
      if (amount > (this.#generic.get(key) ?? 0)) return false;
    }
    this.#nanoCpus -= nanoCpus;
    this.#memoryBytes -= memoryBytes;
    for (const [key, amount] of claims) {
      this.#generic.set(key, (this.#generic.get(key) ?? 0) - amount);
    }
    return true;
  }
}

function toAmount(resource: GenericResource): { readonly key: string; readonly amount: number } {
  const { namedResourceSpec: named, discreteResourceSpec: discrete } = resource;
  if (named !== undefined) return { key: `${named.kind}\0${named.value}`, amount: 1 };
  return { key: discrete?.kind ?? "", amount: discrete?.value ?? 0 };
}
