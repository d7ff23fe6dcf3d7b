// A plan lists the tasks that a service needs added or removed. Each mode has a read-only planner that computes it from
// the latest state, and `carryOut` performs the writes for all modes.

import type { Service, Task } from "@swarmkit/proto/types";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { IdSource } from "../lib/ids.ts";
import type { Millis } from "../lib/time.ts";
import { newTask } from "../model/new-task.ts";
import type { Batch, ReadView } from "../store/types.ts";
import { lacksVersion } from "./held-versions.ts";
import type { Instance } from "./instance.ts";
import type { RestartSupervisor } from "./restart/restart-supervisor.ts";
import { mayRun } from "./task-health.ts";
import { requireProof } from "./update/proofs.ts";
import { discardTask, setDesiredState } from "./writes.ts";

export interface ServicePlan {
  /** The current tasks of each instance that is kept, in the order in which an update processes them. */
  readonly kept: readonly (readonly Task[])[];
  /** Instances that need a new task. */
  readonly added: readonly Addition[];
  /** Tasks to stop or remove. Each group is written in one transaction. */
  readonly ended: readonly Ending[];
  /** Tasks that no longer belong to any live instance. */
  readonly discarded: readonly Task[];
}

export interface Addition {
  readonly instance: Instance;
  /** Whether an earlier task of the instance must stop first. */
  readonly waitsForStop: boolean;
}

export interface Ending {
  readonly tasks: readonly Task[];
  readonly desired: "SHUTDOWN" | "REMOVE";
}

/** Returns an instance's current tasks (see `RestartSupervisor.findStanding`). */
export type FindStanding = RestartSupervisor["findStanding"];

/** Writes a NEW task to the store. */
export type AddTask = (task: Task, store: Batch, now: Millis) => void;

/** The dependencies needed to carry out a plan. */
export interface PlanMeans {
  readonly restarts: RestartSupervisor;
  readonly newTaskId: IdSource;
  readonly addTask: AddTask;
}

/** `tasks` are the instance's earlier tasks. None is current, but one may still be running. */
export function planAddition(
  view: ReadView,
  instance: Instance,
  tasks: readonly Task[] = [],
): Addition {
  return { instance, waitsForStop: tasks.some((task) => mayRun(view, task)) };
}

/** Splits a plan that is too large for one step into a first step and the remainder. */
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

/** Plans the removal of all tasks of a removed service. */
export function planRemoval(view: ReadView, serviceId: string): ServicePlan {
  const tasks = view.find("task", { by: "service", serviceId });
  const wanted = tasks.filter(({ desiredState }) => desiredState !== "REMOVE");
  const ended = wanted.map((task) => ({ tasks: [task], desired: "REMOVE" }) as const);
  return { kept: [], added: [], ended, discarded: [] };
}

/**
 * Writes everything in the plan except `kept`, which the updater handles. The plan may be stale, so tasks that are gone
 * or already past the target state are left unchanged, and a removed service gets no new tasks. Returns the ID of the
 * last task written, or undefined if there were no writes.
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
  // Replicas that a release adds must not serve an unproved version either. The updater has written its status by now.
  const latest = plan.added.length > 0 && service ? store.get("service", service.id) : undefined;
  const mark = latest && requireProof(store, latest, () => plan.kept.flat());
  for (const { instance, waitsForStop } of plan.added) {
    if (service === undefined || lacksVersion(store, service)) break;
    const version = findVersionFor(store, service, instance);
    const plain = newTask({ ...instance, id: newTaskId(), service: version, cluster, now });
    const task = mark?.(plain) ?? plain;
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
