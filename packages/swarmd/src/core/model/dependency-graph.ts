// Finds cycles among the dependencies of services. A graph caches its results, so discard it when a service changes.
import type { Service } from "@swarmkit/proto/types";
import { inForce } from "@swarmkit/spec/in-force";
import { dependenciesOf } from "@swarmkit/spec/stack";
import type { SwarmState } from "@swarmkit/spec/swarm-state";

export class DependencyGraph {
  readonly #view: SwarmState;
  /** Services from which no cycle is reachable. Without this, each service of a chain would walk the rest of it. */
  readonly #acyclicIds = new Set<string>();

  constructor(view: SwarmState) {
    this.#view = view;
  }

  /** Whether a direct dependency of the service in turn depends on the service, directly or transitively. */
  isMutual(service: Service, dependency: Service): boolean {
    if (!this.#reachesCycle(dependency)) return false;
    const seen = new Map([[dependency.id, dependency]]);
    for (const current of seen.values()) {
      if (current.id === service.id) return true;
      for (const next of this.#dependenciesOf(current)) seen.set(next.id, next);
    }
    return false;
  }

  /** A depth-first search with its own stack, because a chain can be deeper than the call stack. */
  #reachesCycle(start: Service): boolean {
    const visitedIds = new Set<string>();
    const stack: { readonly service: Service; readonly isFinished?: true }[] = [{ service: start }];
    for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
      const { service, isFinished } = top;
      if (isFinished) this.#acyclicIds.add(service.id);
      if (this.#acyclicIds.has(service.id)) continue;
      if (visitedIds.has(service.id)) return true;
      visitedIds.add(service.id);
      stack.push({ service, isFinished: true });
      for (const next of this.#dependenciesOf(service)) stack.push({ service: next });
    }
    return false;
  }

  #dependenciesOf({ spec }: Service): readonly Service[] {
    return [...dependenciesOf(spec).keys()].flatMap((name) =>
      this.#view.find("service", { by: "name", name }).map((it) => inForce(this.#view, it)),
    );
  }
}
