// A stack replaces a service in one transaction, so the new tasks exist while the old ones are still stopping. This
// module holds back those that would share storage or the host's network with them.
import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import { sharesStorage } from "@swarmkit/spec/deployments";
import { readLabel } from "@swarmkit/spec/labels";
import { formatAwaited, stackLabel } from "@swarmkit/spec/stack";
import { nodeName } from "@swarmkit/spec/text";
import { isEqual } from "../lib/equal.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";

export class LeavingTasks {
  /** The tasks of stacks' removed services that may still be running, by ID. */
  readonly #tasks = new Map<string, Task>();
  readonly #heldIds = new Set<string>();

  note(id: string, view: ReadView): void {
    const task = view.get("task", id);
    if (task !== undefined && isLeaving(task, view)) this.#tasks.set(id, task);
    else this.#tasks.delete(id);
  }

  /** Returns the held tasks that the event may have released. */
  observe({ kind, object, table }: StoreEvent, view: ReadView): readonly Task[] {
    if (table === "service" && kind === "remove") {
      for (const { id } of view.find("task", { by: "service", serviceId: object.id }))
        this.note(id, view);
    }
    const isKnown = table === "task" && this.#tasks.has(object.id);
    if (isKnown) this.note(object.id, view);
    if (table !== "node" && (!isKnown || this.#tasks.has(object.id))) return [];
    const held = [...this.#heldIds].flatMap((id) => view.get("task", id) ?? []);
    this.#heldIds.clear();
    return held;
  }

  /** Returns why the task must not be assigned yet. */
  explain(task: Task, view: ReadView): string | undefined {
    for (const old of this.#tasks.values()) {
      const node = view.get("node", old.nodeId);
      if (node === undefined || node.status.state === "DOWN" || !collide(old, task)) continue;
      // A service that has been running beside the removed one is meant to, and must be able to fail over.
      const siblings = view.find("task", { by: "service", serviceId: task.serviceId });
      if (siblings.some((one) => isPlaced(one) && hasSameAccess(one, task))) continue;
      this.#heldIds.add(task.id);
      const state = `it was removed, but still has a task on ${nodeName(node)}`;
      return formatAwaited([{ name: old.serviceAnnotations.name, condition: "stopped", state }]);
    }
    return undefined;
  }
}

function isLeaving(task: Task, view: ReadView): boolean {
  return (
    view.get("service", task.serviceId) === undefined &&
    stackOfTask(task) !== undefined &&
    isPlaced(task) &&
    !isTerminal(task.status.state) &&
    (listens(task) || Boolean(task.spec.container?.mounts.length))
  );
}

function isPlaced({ nodeId, status }: Task): boolean {
  return nodeId !== "" && compareTaskStates(status.state, "PENDING") > 0;
}

/** A task that ended under an earlier spec says nothing about what runs together now. */
function hasSameAccess(placed: Task, task: Task): boolean {
  const accessOf = (one: Task): unknown => [
    one.spec.container?.mounts,
    isOnHost(one),
    listens(one),
  ];
  const isCurrent =
    !isTerminal(placed.status.state) || isEqual(placed.specVersion, task.specVersion);
  return isCurrent && isEqual(accessOf(placed), accessOf(task));
}

/** The scheduler does not know which ports a task on the host network uses. */
function collide(old: Task, task: Task): boolean {
  if (stackOfTask(old) !== stackOfTask(task)) return false;
  const mayShareAPort = [old, task].some(isOnHost) && [old, task].every(listens);
  return mayShareAPort || sharesStorage(old.spec, task.spec);
}

function isOnHost({ networks }: Task): boolean {
  return networks.some(({ network }) => network?.spec.driverConfig?.name === "host");
}

function listens(task: Task): boolean {
  return isOnHost(task) || (task.endpoint?.ports ?? []).some((port) => port.publishMode === "HOST");
}

/** The run of a cron job or a hook has the label only on its container. */
function stackOfTask({ serviceAnnotations, spec }: Task): string | undefined {
  return (
    readLabel(serviceAnnotations.labels, stackLabel) ??
    readLabel(spec.container?.labels, stackLabel)
  );
}
