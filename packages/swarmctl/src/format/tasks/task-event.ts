import type { Task } from "@swarmkit/proto/types";
import { readRestoreHold } from "@swarmkit/spec/backups";
import { describeLeftData } from "@swarmkit/spec/events";
import { isInOvertime, isUnrouted } from "@swarmkit/spec/health";
import { isAwaitingData } from "@swarmkit/spec/local-data";
import { hasDiagnosis, parseReasons } from "@swarmkit/spec/placement";
import {
  findPredecessor,
  placeName,
  shortenPortError,
  suggestSetting,
  suggestStartPeriod,
  wasAlive,
} from "@swarmkit/spec/problems";
import { awaitedServicesOf } from "@swarmkit/spec/stack";
import type { NamesById } from "../names.ts";
import { toPrintable } from "../printable.ts";

/** A task event to report to the user. */
export interface TaskEvent {
  readonly text: string;
  /** The task has failed or is blocked. */
  readonly isProblem: boolean;
  /** The task may wait indefinitely. */
  readonly isWaiting?: boolean;
  /** The task waits for other services, as it does in many healthy deployments. */
  readonly isRoutine?: boolean;
}

export interface TaskEventFacts {
  readonly isByNode: boolean;
  readonly nodeNames: NamesById;
  /** The tasks of the same slot. */
  readonly places: readonly Task[];
}

/** Describes a task's outcome or what blocks it. Undefined while it is progressing normally. */
export function describeTaskEvent(task: Task, facts: TaskEventFacts): TaskEvent | undefined {
  const { state, message } = task.status;
  const err = describeTaskProblem(task, facts.places);
  const node = facts.nodeNames.get(task.nodeId) ?? task.nodeId;
  const cause = shortenPortError(err) || message;
  const why = cause && `: ${cause}`;
  const event = (text: string, isProblem: boolean): TaskEvent => ({
    text: toPrintable(`${placeName(task, facts.isByNode)} ${text}`),
    isProblem,
  });
  // Scaling down marks every task of a slot, including those that failed long ago.
  if (task.desiredState === "REMOVE") {
    return state === "RUNNING" ? event(`is stopping on ${node}`, false) : undefined;
  }
  switch (state) {
    case "RUNNING": {
      // On a lost node, a task that has been replaced keeps this state.
      if (task.desiredState === "SHUTDOWN") return undefined;
      if (isUnrouted(task)) return event(`is unhealthy on ${node}${why}`, true);
      const left = describeLeftData(task, facts.nodeNames);
      return event(`is running on ${node}${left ? ` ${left}` : ""}`, left !== undefined);
    }
    case "COMPLETE":
      return event(`completed on ${node}`, false);
    case "FAILED":
      return event(
        [`failed on ${node}${why}`, suggestSetting(task) ?? suggestStartPeriod(task)]
          .filter(Boolean)
          .join("; "),
        true,
      );
    case "REJECTED":
      return event(`was rejected by ${node}${why}`, true);
    case "ORPHANED":
      return event(`was orphaned on ${node}`, true);
    case "SHUTDOWN":
    case "REMOVE":
      return undefined;
    default:
      if (err === "") return undefined;
      if (isInOvertime(task.status))
        return event(`has not passed its health check on ${node}${why}`, true);
      return {
        ...event(describeWait(task, err, node), true),
        isWaiting: state === "PENDING" || state === "NEW",
        isRoutine: awaitedServicesOf(task).length > 0,
      };
  }
}

function describeWait(task: Task, err: string, node: string): string {
  const hold = readRestoreHold(task);
  if (hold !== undefined) return `is waiting: ${hold.why}; ${hold.remedy}`;
  if (awaitedServicesOf(task).length > 0 || isAwaitingData(task)) return err;
  return `${node === "" ? "is waiting for a node" : `is waiting on ${node}`}: ${err}`;
}

/**
 * Returns the problem in a task's status. A new task that waits for its predecessor to stop is normal during an update,
 * even though the scheduler reports a port conflict.
 */
export function describeTaskProblem(task: Task, places: readonly Task[]): string {
  const { state, err } = task.status;
  if (state !== "PENDING" || err === "" || isAwaitingData(task)) return err;
  const reasons = parseReasons(err);
  const [predecessor] = reasons.flatMap(
    (reason) => findPredecessor(task, places, reason, wasAlive) ?? [],
  );
  if (predecessor === undefined) return err;
  const { what, isStopping } = predecessor;
  // A node that is down never reports that its task has stopped.
  if (isStopping) return reasons.some((reason) => hasDiagnosis(reason, "down")) ? err : "";
  const update = `swarmctl service update ${task.serviceAnnotations.name} --update-order stop-first`;
  return `the task being replaced still holds ${what}, and stops only after this task starts; run '${update}' to stop the old task first`;
}
