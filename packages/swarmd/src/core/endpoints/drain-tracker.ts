// Tracks, on the leader, which nodes may still route new connections to tasks that are shutting down.
import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import { stopReasonOf } from "@swarmkit/spec/fitness";
import { usesGossip } from "@swarmkit/spec/swarmd-version";
import { overlayNetworkIds } from "../model/networks/overlay-networks.ts";
import type { Commit, ReadView } from "../store/types.ts";

export class DrainTracker {
  /** By task ID: the nodes that have not yet confirmed that they stopped routing to the task. */
  readonly #awaited = new Map<string, Set<string>>();

  /** Records a node's report. Returns the reported tasks that no node routes to any longer. */
  report(nodeId: string, taskIds: readonly string[], view: ReadView): readonly string[] {
    return taskIds.filter((taskId) => {
      const awaited = this.#awaitedOf(taskId, view);
      awaited?.delete(nodeId);
      return awaited?.size === 0;
    });
  }

  /** Returns undefined if the task is not shutting down or has already stopped. */
  isDrained(taskId: string, view: ReadView): boolean | undefined {
    const awaited = this.#awaitedOf(taskId, view);
    return awaited && awaited.size === 0;
  }

  /** Removes the tasks that have stopped, or whose node is back from a shutdown, and returns their IDs. */
  handle(commit: Commit, view: ReadView): readonly string[] {
    if (this.#awaited.size === 0) return [];
    const taskIds = commit.events.flatMap((event) => {
      if (event.table === "task") return event.object.id;
      if (event.table !== "node" || event.kind !== "update") return [];
      if (stopReasonOf(event.old) !== "shutdown") return [];
      return view.find("task", { by: "node", nodeId: event.object.id }).map(({ id }) => id);
    });
    return taskIds.filter(
      (id) =>
        this.#awaited.has(id) && !isToStop(view.get("task", id), view) && this.#awaited.delete(id),
    );
  }

  clear(): void {
    this.#awaited.clear();
  }

  /** Nodes that join a network later are not awaited, because they first see the task as draining. */
  #awaitedOf(taskId: string, view: ReadView): Set<string> | undefined {
    const known = this.#awaited.get(taskId);
    if (known !== undefined) return known;
    const task = view.get("task", taskId);
    if (task === undefined || !isToStop(task, view)) return undefined;
    const networkIds = new Set(overlayNetworkIds(task.networks));
    const nodes = view.find("node", { by: "all" }).filter((node) => {
      const isIn = overlayNetworkIds(node.attachments).some((id) => networkIds.has(id));
      // A task's own node stops it only after coming back, and then still has its old rules.
      const mayRoute = node.status.state !== "DOWN" || node.id === task.nodeId;
      // Docker Engine nodes learn of the shutdown through gossip and do not report back.
      return isIn && mayRoute && !usesGossip(node);
    });
    const awaited = new Set(nodes.map(({ id }) => id));
    this.#awaited.set(taskId, awaited);
    return awaited;
  }
}

function isToStop(task: Task | undefined, view: ReadView): boolean {
  if (task === undefined || isTerminal(task.status.state)) return false;
  if (compareTaskStates(task.desiredState, "SHUTDOWN") >= 0) return true;
  return stopReasonOf(view.get("node", task.nodeId)) === "shutdown";
}
