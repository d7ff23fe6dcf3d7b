// Decides how a failed task counts against its node when similar tasks are placed.
import type { Task } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import { listImages } from "@swarmkit/spec/pods";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { wireTexts } from "@swarmkit/spec/text";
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
  if (lacksLocalImage(task)) node.avoid(imageKey(task), now + runAvoidsNodeMs);
  const avoidMs = hasFailedToStart(task.status) ? findAvoidanceMs(task, now) : 0;
  if (avoidMs > 0) node.avoid(failureKey(task), now + avoidMs);
  else node.recordFailure(failureKey(task), now);
}

/** Runs, and starts that hang, are too rare for their failures to add up, while their node stays the emptiest. */
function findAvoidanceMs(task: Task, now: Millis): Millis {
  if (ownerIdOf({ annotations: task.serviceAnnotations }) !== undefined) return runAvoidsNodeMs;
  if (lacksLocalImage(task)) return failureWindowMs;
  return now - creationTime(task) > failureWindowMs / failuresMax ? failureWindowMs : 0;
}

/** A missing image also affects other versions of the service, and other services. */
export function imageKey({ spec }: Task): string {
  return `images ${listImages(spec)}`;
}

/** An image without a digest may exist only where it was built or loaded, so a retry on the same node is unlikely to help. */
function lacksLocalImage({ status }: Task): boolean {
  const reference = wireTexts.imageMissing.parse(status.err)?.[0]?.split(" ")[0];
  return status.state === "REJECTED" && reference !== undefined && !reference.includes("@");
}
