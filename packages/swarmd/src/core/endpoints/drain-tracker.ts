// Tracks, on the leader, which nodes may still route new connections to tasks that are shutting down.
import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import { usesGossip } from "@swarmkit/spec/swarmd-version";
import { overlayNetworkIds } from "../model/overlay-networks.ts";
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

  /** Removes the tasks that have stopped and returns their IDs. */
  handle(commit: Commit): readonly string[] {
    return commit.events.flatMap((event) => {
      if (event.table !== "task" || !this.#awaited.has(event.object.id)) return [];
      if (event.kind !== "remove" && isToStop(event.object)) return [];
      this.#awaited.delete(event.object.id);
      return [event.object.id];
    });
  }

  clear(): void {
    this.#awaited.clear();
  }

  /** Nodes that join a network later are not awaited, because they first see the task as draining. */
  #awaitedOf(taskId: string, view: ReadView): Set<string> | undefined {
    const known = this.#awaited.get(taskId);
    if (known !== undefined) return known;
    const task = view.get("task", taskId);
    if (task === undefined || !isToStop(task)) return undefined;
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

function isToStop({ desiredState, status }: Task): boolean {
  return compareTaskStates(desiredState, "SHUTDOWN") >= 0 && !isTerminal(status.state);
}
