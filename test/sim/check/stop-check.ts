// Checks, under any combination of faults, that the swarm stops a witness's live container only if another node has been
// given its slot, or if the operator has drained the node or removed the service.
import type { Task } from "../../../packages/proto/gen/types.ts";
import type { Commit, ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";
import type { ContainerObserver } from "../machine/executor.ts";
import { instanceOf, isWitness } from "../machine/witnesses.ts";

function isServing({ desiredState, status }: Task): boolean {
  return desiredState === "RUNNING" && status.state === "RUNNING";
}

export class StopCheck implements ContainerObserver {
  /** The tasks that the swarm knows to be running and has no reason to stop, by ID. */
  readonly #protected = new Map<string, Task>();

  take({ events }: Commit, view: ReadView): void {
    for (const event of events) {
      if (event.table === "task" && event.kind === "update" && isWitness(event.object))
        this.#sawTask(event.object, event.old);
    }
    for (const { id, nodeId, serviceId } of this.#protected.values()) {
      const isDrained = view.get("node", nodeId)?.spec.availability === "DRAIN";
      if (isDrained || view.get("service", serviceId) === undefined) this.#protected.delete(id);
    }
  }

  sawStop(task: Task): void {
    if (!this.#protected.has(task.id)) return;
    const message = `${task.nodeId} stops ${instanceOf(task)} (${task.id}), which nothing has replaced`;
    throw new Violation("healthy tasks stay", message);
  }

  #sawTask(task: Task, old: Task): void {
    if (isServing(task) && !isServing(old)) this.#protected.set(task.id, task);
    if (task.nodeId === old.nodeId) return;
    for (const other of this.#protected.values()) {
      if (instanceOf(other) === instanceOf(task) && other.nodeId !== task.nodeId)
        this.#protected.delete(other.id);
    }
  }
}
