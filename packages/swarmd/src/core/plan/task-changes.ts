// Compares the slots that a plan has touched with how they were before it.
import type { PlannedAction, PlannedTask, Task } from "@swarmkit/proto/types";
import { compareTaskStates, compareText, isGlobal, isTerminal, isWanted } from "@swarmkit/spec";
import { hostOf } from "../model/engine-support.ts";
import { findInstanceTasks, type Instance } from "../orchestrator/instance.ts";
import { isPlaced } from "../orchestrator/update/task-places.ts";
import type { Commit, ReadView } from "../store/types.ts";

const listedTasksMax = 1000;

interface Place extends Instance {
  readonly serviceName: string;
}

export interface TaskChange extends PlannedTask {
  readonly serviceId: string;
  /** For WAIT, the task that waits. */
  readonly waiting: Task | undefined;
}

export interface Summary {
  /** By action. */
  readonly counts: Readonly<Record<string, number>>;
  readonly listed: readonly TaskChange[];
}

export class TaskChanges {
  readonly #before: ReadView;
  readonly #places = new Map<string, Place>();
  readonly #waitingIds = new Set<string>();

  readonly #watchedIds: ReadonlySet<string>;

  /** The waiting tasks of the services in `watchedIds` are listed even if they waited before. */
  constructor(before: ReadView, watchedIds: readonly string[]) {
    this.#before = before;
    this.#watchedIds = new Set(watchedIds);
  }

  /** Whether a task that the plan has touched finds no node. */
  get hasWaiting(): boolean {
    return this.#waitingIds.size > 0;
  }

  observe({ events }: Commit, view: ReadView): void {
    for (const { kind, object, table } of events) {
      if (table !== "task" || object.serviceId === "") continue;
      const { id } = object;
      this.#note(object, view);
      if (kind !== "remove" && isWaiting(object)) this.#waitingIds.add(id);
      else this.#waitingIds.delete(id);
    }
  }

  #note({ nodeId: ownNodeId, serviceAnnotations, serviceId, slot }: Task, view: ReadView): void {
    const service = view.get("service", serviceId) ?? this.#before.get("service", serviceId);
    const nodeId = service !== undefined && isGlobal(service.spec) ? ownNodeId : "";
    this.#places.set(`${serviceId} ${slot} ${nodeId}`, {
      serviceId,
      serviceName: serviceAnnotations.name,
      slot,
      nodeId,
    });
  }

  /** Counts the changes that are included, and lists the first ones. Yields after each slot, because there may be 100,000. */
  *summarize(after: ReadView, includes: (change: TaskChange) => boolean): Generator<void, Summary> {
    for (const serviceId of this.#watchedIds) {
      for (const task of after.find("task", { by: "service", serviceId }).filter(isWaiting)) {
        this.#note(task, after);
        yield;
      }
      yield;
    }
    const counts: Record<string, number> = {};
    let listed: TaskChange[] = [];
    for (const place of this.#places.values()) {
      const change = this.#compare(place, after);
      if (change !== undefined && includes(change)) {
        counts[change.action] = (counts[change.action] ?? 0) + 1;
        if (listed.push(change) === 2 * listedTasksMax) listed = selectFirst(listed);
      }
      yield;
    }
    return { counts, listed: selectFirst(listed) };
  }

  #compare(place: Place, after: ReadView): TaskChange | undefined {
    const earlier = findInstanceTasks(this.#before, place);
    const later = findInstanceTasks(after, place).filter(isWanted);
    const old = earlier.find(
      (task) => isWanted(task) && isPlaced(task) && !isTerminal(task.status.state),
    );
    const isNew = (task: Task): boolean =>
      !earlier.some((other) => other.id === task.id && isPlaced(other));
    const placed = later.find((task) => isPlaced(task) && isNew(task));
    const isNews = (task: Task): boolean =>
      this.#watchedIds.has(task.serviceId) ||
      !earlier.some((other) => other.id === task.id && isWaiting(other));
    const waiting = later.find((task) => isWaiting(task) && isNews(task));
    const isKept = later.some(({ id }) => id === old?.id);
    if (placed === undefined && waiting === undefined && (old === undefined || isKept))
      return undefined;
    const nameOf = (task: Task | undefined): string => {
      const node = task && this.#before.get("node", task.nodeId);
      return node === undefined ? "" : hostOf(node);
    };
    const { serviceId, serviceName, slot } = place;
    return {
      action: waiting === undefined ? findAction(old, placed) : "WAIT",
      serviceId,
      serviceName,
      slot,
      global: place.nodeId !== "",
      fromNode: nameOf(old),
      toNode: nameOf(waiting ?? placed),
      reason: waiting?.status.err ?? "",
      shortfall: "",
      waiting,
    };
  }
}

/** Waiting tasks come first. */
function selectFirst(changes: readonly TaskChange[]): TaskChange[] {
  const rank = ({ action }: TaskChange): number => Number(action !== "WAIT");
  const sorted = changes.toSorted(
    (left, right) =>
      rank(left) - rank(right) ||
      compareText(left.serviceName, right.serviceName) ||
      left.slot - right.slot ||
      compareText(left.toNode + left.fromNode, right.toNode + right.fromNode),
  );
  return sorted.slice(0, listedTasksMax);
}

function findAction(old: Task | undefined, placed: Task | undefined): PlannedAction {
  if (old === undefined) return "START";
  if (placed === undefined) return "STOP";
  return old.nodeId === placed.nodeId ? "REPLACE" : "MOVE";
}

function isWaiting(task: Task): boolean {
  return isWanted(task) && compareTaskStates(task.status.state, "ASSIGNED") < 0;
}
