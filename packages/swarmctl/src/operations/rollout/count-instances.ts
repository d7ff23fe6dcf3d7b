// Counts a service's instances by state. An instance is a slot, or a node for a global service.
import type { Service, Task } from "@swarmkit/proto/types";
import {
  isGlobal,
  isOfThisRun,
  isTerminal,
  isWanted,
  restartAttemptsMax,
  restartCondition,
  restartDelay,
} from "@swarmkit/spec";
import { isAvailable } from "@swarmkit/spec/health";
import type { ServiceView } from "./service-view.ts";

export interface Instances {
  /** Instances whose task is running with the current spec, or has completed as intended. */
  readonly ready: number;
  /** Tasks of an earlier spec that are still serving. */
  readonly outdated: number;
  /** The desired number of instances. Undefined for global modes. */
  readonly wanted: number | undefined;
  /** The newest task of each instance that is not ready yet. */
  readonly pending: readonly Task[];
  /** Failed tasks that will not be replaced. */
  readonly failed: readonly Task[];
}

type Fate = "ready" | "pending" | "failed" | "none";

/** Counts the instances of an existing service. */
export function countInstances(view: ServiceView, service: Service): Instances {
  const isByNode = isGlobal(service.spec);
  const current = view.tasks.filter(
    (task) => task.desiredState !== "REMOVE" && isOfThisRun(task, service),
  );
  const places = Map.groupBy(current, ({ slot, nodeId }) => (isByNode ? nodeId : slot));
  const found: Record<Fate, Task[]> = { ready: [], pending: [], failed: [], none: [] };
  for (const tasks of places.values()) {
    const newest = tasks.reduce(newer);
    found[judgePlace(view, service, tasks, newest)].push(newest);
  }
  const { ready, pending, failed } = found;
  const outdated = current.filter(
    (task) =>
      isWanted(task) &&
      isAvailable(task.status) &&
      !view.isUpToDate(task) &&
      !view.findDownNode(task),
  ).length;
  return { ready: ready.length, outdated, wanted: countWanted(service), pending, failed };
}

function judgePlace(
  view: ServiceView,
  service: Service,
  tasks: readonly Task[],
  newest: Task,
): Fate {
  const isJob = service.jobStatus !== undefined;
  if (isJob && tasks.some(({ status }) => status.state === "COMPLETE")) return "ready";
  const wanted = tasks.filter(isWanted);
  const [only] = wanted;
  if (only !== undefined) {
    if (view.findDownNode(only) !== undefined) return "pending";
    if (!isJob && isBetweenRuns(view, only, tasks)) return "ready";
    const runs = isAvailable(only.status) && only.desiredState === "RUNNING";
    return runs && wanted.length === 1 && view.isUpToDate(only) && !isJob ? "ready" : "pending";
  }
  const { state } = newest.status;
  const isOver = isTerminal(state) && view.isUpToDate(newest) && !isAlwaysRestarted(newest);
  // A global service's task is stopped when its node is drained or lost, and the node no longer needs one.
  const hasLeft = isGlobal(service.spec) && (state === "SHUTDOWN" || state === "ORPHANED");
  if (!isOver || hasLeft) return "none";
  return state === "COMPLETE" ? "ready" : "failed";
}

/** A restart delay this long is a schedule, such as a nightly run, rather than a back-off after a crash. */
const scheduleDelayMsMin = 60_000;

/** Whether the last run succeeded and the next task is waiting for its restart delay. */
function isBetweenRuns(view: ServiceView, next: Task, tasks: readonly Task[]): boolean {
  if (next.desiredState !== "READY" || restartDelay(next) < scheduleDelayMsMin) return false;
  const last = findPrevious(next, tasks);
  return last?.status.state === "COMPLETE" && view.isUpToDate(last) && view.isUpToDate(next);
}

/** Returns the previous task of the same instance. */
export function findPrevious(task: Task, tasks: readonly Task[]): Task | undefined {
  const older = tasks.filter((other) => other !== task && creation(other) <= creation(task));
  return older.length === 0 ? undefined : older.reduce(newer);
}

/** Whether the restart policy guarantees a replacement, which is created as soon as the exit is noticed. */
function isAlwaysRestarted(task: Task): boolean {
  return restartCondition(task) === "ANY" && restartAttemptsMax(task) === 0;
}

function countWanted({ spec }: Service): number | undefined {
  return spec.replicated?.replicas ?? spec.replicatedJob?.totalCompletions;
}

function newer(left: Task, right: Task): Task {
  return creation(right) >= creation(left) ? right : left;
}

function creation({ meta: { createdAt, version } }: Task): number {
  return createdAt === undefined ? version.index : createdAt.seconds + createdAt.nanos / 1e9;
}
