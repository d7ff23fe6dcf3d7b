// Decides how a failed task counts against its node when similar tasks are placed.
import type { Task } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { Millis } from "../lib/time.ts";
import { hasFailedToStart } from "../model/start-failure.ts";
import type { ReadView } from "../store/types.ts";
import type { NodeInfo } from "./node-info.ts";
import { failureKey } from "./task-group.ts";

/** Covers the next run of a daily job. */
const runAvoidsNodeMs: Millis = 25 * 60 * 60_000;

/** Called once for each task that terminates on the node. */
export function countFailure(task: Task, node: NodeInfo, view: ReadView, now: Millis): void {
  if (task.status.state !== "FAILED" && task.status.state !== "REJECTED") return;
  const service = view.get("service", task.serviceId);
  // A global task is tied to its node, so its failures are irrelevant to placement.
  if (service !== undefined && isGlobal(service.spec)) return;
  // Runs are too rare for their failures to add up, and the node that cannot start them stays the emptiest.
  const isRun = ownerIdOf({ annotations: task.serviceAnnotations }) !== undefined;
  if (isRun && hasFailedToStart(task.status)) node.avoid(failureKey(task), now + runAvoidsNodeMs);
  else node.recordFailure(failureKey(task), now);
}
