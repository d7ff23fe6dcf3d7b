// Tracks running tasks whose replacement starts first. Such a task is about to stop, so it must not count toward
// spreading: otherwise its replacement avoids its zone, which is then left without a task.
import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isWanted } from "@swarmkit/spec";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import type { ReadView } from "../store/types.ts";

export class ReplacedTasks {
  /** The ID of each replaced task's replacement. */
  readonly #replacements = new Map<string, string>();

  /** Called for each task that is waiting for a node or starting. */
  note(task: Task, view: ReadView): void {
    const { id, serviceId, slot, status } = task;
    if (slot === 0 || compareTaskStates(status.state, "RUNNING") >= 0 || !isWanted(task)) return;
    // Most new tasks replace nothing, and there can be 100,000 of them.
    const isUpdating = view.get("service", serviceId)?.updateStatus !== undefined;
    if (!isUpdating && moveMarkerOf(task) === undefined) return;
    for (const other of view.find("task", { by: "slot", serviceId, slot })) {
      const isAhead = compareTaskStates(other.status.state, status.state) > 0;
      if (isAhead && isWanted(other)) this.#replacements.set(other.id, id);
    }
  }

  forget(taskId: string): void {
    this.#replacements.delete(taskId);
  }

  /** Returns how many of the service's tasks on each node are being replaced. */
  countByNode(serviceId: string, view: ReadView): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    for (const [id, replacementId] of this.#replacements) {
      const [task, replacement] = [view.get("task", id), view.get("task", replacementId)];
      if (!(task && replacement && isWanted(task) && isWanted(replacement))) this.forget(id);
      else if (task.serviceId === serviceId) {
        counts.set(task.nodeId, (counts.get(task.nodeId) ?? 0) + 1);
      }
    }
    return counts;
  }
}
