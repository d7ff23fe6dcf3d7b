// What a service lacks of its tasks, or has too many of. Each mode has a function that finds it in
// the newest state and writes nothing; `carryOut` does the writing, for all of them.
import type { Service, Task } from "@swarmkit/proto/types";
import type { IdSource } from "../lib/ids.ts";
import type { Millis } from "../lib/time.ts";
import { newTask } from "../model/new-task.ts";
import { findCluster } from "../store/find-cluster.ts";
import type { Batch, ReadView } from "../store/types.ts";
import type { Instance } from "./instance.ts";
import type { RestartSupervisor } from "./restart/restart-supervisor.ts";
import { mayRun } from "./task-health.ts";
import { discardTask, setDesiredState } from "./writes.ts";

export interface ServicePlan {
  /**
   * Instances that stay, by the tasks that stand for them, in the order in which an update takes them
   * up.
   */
  readonly kept: readonly (readonly Task[])[];
  /** Instances that are to have a task. */
  readonly added: readonly Addition[];
  /** Tasks that are to go; those of one group at once. */
  readonly ended: readonly Ending[];
  /** Tasks that nothing stands for any more. */
  readonly discarded: readonly Task[];
}

export interface Addition {
  readonly instance: Instance;
  /** Whether an earlier task of the instance has to stop first. */
  readonly waitsForStop: boolean;
}

export interface Ending {
  readonly tasks: readonly Task[];
  readonly desired: "SHUTDOWN" | "REMOVE";
}

/** Tells which of an instance's tasks stand for it (`RestartSupervisor.findStanding`). */
export type FindStanding = RestartSupervisor["findStanding"];

/** Writes a task that is NEW. */
export type AddTask = (task: Task, store: Batch, now: Millis) => void;

/** What it takes to carry out a plan. */
export interface PlanMeans {
  readonly restarts: RestartSupervisor;
  readonly newTaskId: IdSource;
  readonly addTask: AddTask;
}

/** `tasks` are all that the instance has had: none of them stands for it, but one may still run. */
export function planAddition(
  view: ReadView,
  instance: Instance,
  tasks: readonly Task[] = [],
): Addition {
  return { instance, waitsForStop: tasks.some((task) => mayRun(view, task)) };
}

/** Of a plan that is too long for one go, the part to begin with, and what is left of it. */
export function splitPlan(
  plan: ServicePlan,
  partsMax: number,
): readonly [ServicePlan, ServicePlan | undefined] {
  const { kept, added, ended, discarded } = plan;
  if (added.length + ended.length + discarded.length <= partsMax) return [plan, undefined];
  const endedNow = ended.slice(0, partsMax);
  const addedNow = added.slice(0, partsMax - endedNow.length);
  const discardedNow = discarded.slice(0, partsMax - endedNow.length - addedNow.length);
  return [
    { kept, added: addedNow, ended: endedNow, discarded: discardedNow },
    {
      kept: [],
      added: added.slice(addedNow.length),
      ended: ended.slice(endedNow.length),
      discarded: discarded.slice(discardedNow.length),
    },
  ];
}

/** What becomes of the tasks of a service that is gone: all are to be removed. */
export function planRemoval(view: ReadView, serviceId: string): ServicePlan {
  const tasks = view.find("task", { by: "service", serviceId });
  const wanted = tasks.filter(({ desiredState }) => desiredState !== "REMOVE");
  const ended = wanted.map((task) => ({ tasks: [task], desired: "REMOVE" }) as const);
  return { kept: [], added: [], ended, discarded: [] };
}

/**
 * Writes all of the plan but `kept`, which is for the updater. A plan may be older than the state:
 * what is gone or further on already stays as it is. A service that is gone gets no tasks. Gives the id of the last
 * task that was written; undefined when there was nothing to write.
 */
export function carryOut(
  store: Batch,
  service: Service | undefined,
  plan: ServicePlan,
  { restarts, newTaskId, addTask, now }: PlanMeans & { readonly now: Millis },
): string | undefined {
  let lastTaskId: string | undefined;
  for (const { tasks, desired } of plan.ended) {
    store.update((transaction) => {
      for (const { id } of tasks) if (setDesiredState(transaction, id, desired)) lastTaskId = id;
    });
  }
  const cluster = findCluster(store);
  for (const { instance, waitsForStop } of plan.added) {
    if (service === undefined) break;
    const task = newTask({ ...instance, id: newTaskId(), service, cluster, now });
    addTask(waitsForStop ? { ...task, desiredState: "READY" } : task, store, now);
    if (waitsForStop)
      restarts.delayStart({ taskId: task.id, instance, delayMs: 0, waitsForStop }, now);
    lastTaskId = task.id;
  }
  for (const { id } of plan.discarded) {
    store.update((transaction) => {
      if (discardTask(transaction, id)) lastTaskId = id;
    });
  }
  return lastTaskId;
}
