// Checks, under any combination of faults, that the swarm stops a witness's live container only if another node has been
// given its slot, if the operator has drained the node or removed the service, or if the store has an earlier exit.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { isTerminal } from "../../../packages/spec/src/index.ts";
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
  readonly #reported = new Set<string>();
  readonly #restartedAfterReport = new Set<string>();
  readonly #ended = new Set<string>();
  readonly #withdrawn = new Set<string>();

  take({ events }: Commit, view: ReadView): void {
    const updates = events.flatMap((event) =>
      event.table === "task" && event.kind === "update" && isWitness(event.object) ? [event] : [],
    );
    const reinstated = updates
      .filter(({ object, old }) => old.desiredState === "SHUTDOWN" && isServing(object))
      .map(({ object }) => instanceOf(object));
    for (const { object, old } of updates) {
      this.#sawTask(object, old);
      const isRemovedEarly = object.desiredState === "REMOVE" && old.status.state !== "RUNNING";
      if (isRemovedEarly && reinstated.includes(instanceOf(object))) this.#withdrawn.add(object.id);
    }
    for (const { id, nodeId, serviceId } of this.#protected.values()) {
      const isDrained = view.get("node", nodeId)?.spec.availability === "DRAIN";
      if (isDrained || view.get("service", serviceId) === undefined) this.#protected.delete(id);
    }
  }

  /** Whether a node has restarted the task after reporting its exit, and that report is in the store. No task can return from that state. */
  isWrittenOff({ id }: Task): boolean {
    return this.#ended.has(id) && this.#restartedAfterReport.has(id);
  }

  /** Whether the task gave its slot back to the running task of a returning node, before the store knew of its own start. */
  isWithdrawn({ id }: Task): boolean {
    return this.#withdrawn.has(id);
  }

  sawExitReported(task: Task): void {
    if (isWitness(task)) this.#reported.add(task.id);
  }

  sawStart(task: Task): void {
    if (this.#reported.has(task.id)) this.#restartedAfterReport.add(task.id);
  }

  sawStop(task: Task): void {
    if (!this.#protected.has(task.id) || this.isWrittenOff(task)) return;
    const message = `${task.nodeId} stops ${instanceOf(task)} (${task.id}), which nothing has replaced`;
    throw new Violation("healthy tasks stay", message);
  }

  #sawTask(task: Task, old: Task): void {
    if (isServing(task) && !isServing(old)) this.#protected.set(task.id, task);
    if (isTerminal(task.status.state)) this.#ended.add(task.id);
    if (task.nodeId === old.nodeId) return;
    for (const other of this.#protected.values()) {
      if (instanceOf(other) === instanceOf(task) && other.nodeId !== task.nodeId)
        this.#protected.delete(other.id);
    }
  }
}
