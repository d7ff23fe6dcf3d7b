// Decides how a failed task counts against its node when similar tasks are placed.
import type { Task } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { Millis } from "../lib/time.ts";
import { hasFailedToStart } from "../model/start-failure.ts";
import { creationTime } from "../model/task-time.ts";
import type { ReadView } from "../store/types.ts";
import { failuresMax, failureWindowMs, type NodeInfo } from "./node-info.ts";
import { failureKey } from "./task-group.ts";

/** Covers the next run of a daily job. */
const runAvoidsNodeMs: Millis = 25 * 60 * 60_000;

/** Called once for each task that terminates on the node. */
export function countFailure(task: Task, node: NodeInfo, view: ReadView, now: Millis): void {
  if (task.status.state !== "FAILED" && task.status.state !== "REJECTED") return;
  const service = view.get("service", task.serviceId);
  // A global task is tied to its node, so its failures are irrelevant to placement.
  if (service !== undefined && isGlobal(service.spec)) return;
  const avoidMs = hasFailedToStart(task.status) ? findAvoidanceMs(task, now) : 0;
  if (avoidMs > 0) node.avoid(failureKey(task), now + avoidMs);
  else node.recordFailure(failureKey(task), now);
}

/** Runs, and starts that hang, are too rare for their failures to add up, while their node stays the emptiest. */
function findAvoidanceMs(task: Task, now: Millis): Millis {
  if (ownerIdOf({ annotations: task.serviceAnnotations }) !== undefined) return runAvoidsNodeMs;
  return now - creationTime(task) > failureWindowMs / failuresMax ? failureWindowMs : 0;
}
