// Decides whether a service's dependencies allow it to start (`packages/spec/src/dependencies.ts`). Results are times,
// because the task statuses of a node that has reconnected are trusted only after a short delay.
//
// A dependency that can never be satisfied must not block a service forever, so these rules apply:
// - A service that does not exist is ignored. A removed service cannot be distinguished from one that is about to be
//   created. Clients that create services in dependency order are not affected.
// - A service that is stopped, or has 0 replicas or completions, is ignored, because it was disabled deliberately.
// - Services in a dependency cycle do not wait for each other.
// - A service that has stopped permanently counts as started, but not necessarily as healthy.

import type { Service, Task, TaskState } from "@swarmkit/proto/types";
import {
  compareTaskStates,
  completionsOf,
  concurrencyOf,
  isGlobal,
  isJob,
  isOfThisRun,
  isStopped,
  isTerminal,
  isWanted,
  meetsConstraints,
  replicasOf,
} from "@swarmkit/spec";
import { isUnhealthy } from "@swarmkit/spec/health";
import { inForce } from "@swarmkit/spec/in-force";
import { listContainers } from "@swarmkit/spec/pods";
import {
  type AwaitedService,
  type DependencyCondition,
  dependenciesOf,
} from "@swarmkit/spec/stack";
import type { Millis } from "../lib/time.ts";
import type { DependencyGraph } from "../model/dependency-graph.ts";
import { isPendingNode } from "../model/pending-node.ts";
import type { ReadView } from "../store/types.ts";

/** Returns the time from which a task's status can be trusted, which is never while its node is not READY. */
export type CountsFrom = (task: Task) => Millis;

const never = Number.POSITIVE_INFINITY;
const always = Number.NEGATIVE_INFINITY;

export interface StartVerdict {
  /** When the service's tasks may start if nothing changes. Infinite if something must change first. */
  readonly opensAt: Millis;
  /** The dependencies that the service is waiting for. */
  readonly awaited: readonly AwaitedService[];
  /** The services, including this one, whose tasks can change the verdict. */
  readonly followedIds: readonly string[];
}

export interface StartContext {
  readonly view: ReadView;
  readonly graph: DependencyGraph;
  readonly countsFrom: CountsFrom;
  readonly now: Millis;
}

interface Need {
  readonly service: Service;
  readonly condition: DependencyCondition;
}

/** A service that already has a running task is not held back, whatever the state of its dependencies. */
export function judgeStart(
  service: Service,
  { view, graph, countsFrom, now }: StartContext,
): StartVerdict {
  const needs = findNeeds(view, graph, service);
  const followedIds = [service.id, ...needs.map((need) => need.service.id)];
  const found = needs.map((need) => judgeNeed(view, need, countsFrom));
  const awaited = found.flatMap(({ metAt, awaited: one }) => (metAt > now ? [one] : []));
  const metAt = Math.max(always, ...found.map((need) => need.metAt));
  if (metAt <= now) return { opensAt: metAt, awaited, followedIds };
  const own = view.find("task", { by: "service", serviceId: service.id });
  const runsFrom = first(own.filter(({ status }) => status.state === "RUNNING").map(countsFrom));
  return { opensAt: Math.min(metAt, runsFrom), awaited, followedIds };
}

function findNeeds(view: ReadView, graph: DependencyGraph, service: Service): readonly Need[] {
  const needs: Need[] = [];
  for (const [name, condition] of dependenciesOf(service.spec)) {
    const [needed] = view.find("service", { by: "name", name }).map((it) => inForce(view, it));
    if (needed === undefined || !isAnythingToRun(view, needed)) continue;
    if (graph.isMutual(service, needed)) continue;
    // A task is already STARTING while its init containers run, and their failure must hold back its dependents.
    const awaitsInit =
      condition === "started" &&
      listContainers(needed.spec.task).some(({ kind }) => kind === "PRE_START");
    needs.push({ service: needed, condition: awaitsInit ? "healthy" : condition });
  }
  return needs;
}

function isAnythingToRun(view: ReadView, service: Service): boolean {
  const { replicated, replicatedJob, task } = service.spec;
  if (isStopped(service.spec)) return false;
  if (replicated !== undefined) return replicasOf(service) > 0;
  if (replicatedJob !== undefined) return completionsOf(service) > 0 && concurrencyOf(service) > 0;
  return view
    .find("node", { by: "all" })
    .some((node) => !isPendingNode(node) && meetsConstraints(task, node));
}

function judgeNeed(
  view: ReadView,
  { service, condition }: Need,
  countsFrom: CountsFrom,
): { readonly metAt: Millis; readonly awaited: AwaitedService } {
  const tasks = view
    .find("task", { by: "service", serviceId: service.id })
    .filter((task) => task.desiredState !== "REMOVE" && isOfThisRun(task, service));
  const { name } = service.spec.annotations;
  if (condition === "completed") {
    const metAt = isComplete(view, service, tasks) ? always : never;
    return { metAt, awaited: { name, condition, state: describeCompletion(service) } };
  }
  const [state, verb] = condition === "started" ? startedAt : healthyAt;
  const there = tasks.filter(
    (task) =>
      isWanted(task) &&
      !isTerminal(task.status.state) &&
      (condition === "started" || !isUnhealthy(task.status)) &&
      compareTaskStates(task.status.state, state) >= 0,
  );
  const metAt = hasDoneItsPart(service, tasks, condition) ? always : first(there.map(countsFrom));
  const told = there.length > 0 ? "its node has not yet confirmed that it is running" : undefined;
  const hasUnhealthy = tasks.some((task) => isWanted(task) && isUnhealthy(task.status));
  const lack = describeLack(service, hasUnhealthy ? "are healthy" : verb);
  return { metAt, awaited: { name, condition, state: told ?? lack } };
}

const startedAt: readonly [TaskState, string] = ["STARTING", "have started"];
const healthyAt: readonly [TaskState, string] = ["RUNNING", "are running"];

/** Whether the service has already run and may not run again: a job, or a service whose tasks are not restarted. */
function hasDoneItsPart(
  service: Service,
  tasks: readonly Task[],
  condition: "started" | "healthy",
): boolean {
  const hasCompleted = tasks.some(({ status }) => status.state === "COMPLETE");
  if (hasCompleted && isJob(service.spec)) return true;
  const isOver = tasks.length > 0 && !tasks.some(isWanted);
  return isOver && (hasCompleted || condition === "started");
}

/**
 * Whether a task has completed in every slot or on every node. This also applies to services that are not jobs, because
 * one-off work is often defined as an ordinary service.
 */
function isComplete(view: ReadView, service: Service, tasks: readonly Task[]): boolean {
  const isByNode = isGlobal(service.spec);
  const placeOf = ({ nodeId, slot }: Task): string | number => (isByNode ? nodeId : slot);
  const done = new Set(
    tasks.filter(({ status }) => status.state === "COMPLETE").map((task) => placeOf(task)),
  );
  if (!isByNode) return done.size >= sizeOf(service);
  // Do not wait for a node that is lost or that the job no longer targets.
  const isOpen = (task: Task): boolean =>
    isWanted(task) ||
    (["FAILED", "REJECTED"].includes(task.status.state) &&
      view.get("node", task.nodeId) !== undefined);
  return done.size > 0 && tasks.every((task) => done.has(task.nodeId) || !isOpen(task));
}

function sizeOf(service: Service): number {
  return service.spec.replicatedJob === undefined ? replicasOf(service) : completionsOf(service);
}

/** Omits progress counts, because each change would be written to every waiting task. */
function describeCompletion(service: Service): string {
  if (isGlobal(service.spec)) return "not all of its tasks have completed";
  const size = sizeOf(service);
  return size === 1 ? "its task has not completed" : `not all of its ${size} tasks have completed`;
}

function describeLack(service: Service, verb: string): string {
  return isGlobal(service.spec)
    ? `none of its tasks ${verb}`
    : `0 of ${sizeOf(service)} tasks ${verb}`;
}

function first(times: readonly Millis[]): Millis {
  return times.reduce((left, right) => Math.min(left, right), never);
}
