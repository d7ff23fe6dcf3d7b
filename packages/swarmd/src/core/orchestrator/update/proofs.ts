// With safe updates, a new task proves itself before it gets traffic, and before the update goes on.
import type { Service, Task } from "@swarmkit/proto/types";
import { isUpdatePaused, isUpdateUnderWay } from "@swarmkit/spec";
import { taskMarkers } from "@swarmkit/spec/labels";
import {
  listAddresses,
  type Proof,
  pairPorts,
  provedMessage,
  statesHealthCheck,
} from "@swarmkit/spec/proof";
import { fromTimestamp, type Millis } from "../../lib/time.ts";
import { withTaskLabels } from "../../model/task-markers.ts";
import { isDatedAhead, statusTime } from "../../model/task-time.ts";
import type { ReadView } from "../../store/types.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import { isRunning, takesTraffic } from "../task-health.ts";
import { planUpdate, stopsFirst } from "./update-plan.ts";

/** The interval between checks on an unproved task. */
export const proofCheckMs: Millis = 500;
/** A node that has reconnected reports its tasks within this time. */
const reportMs: Millis = 2000;
/** How long the leader waits for a silent node to confirm a proof. */
const silenceMsMax: Millis = 60_000;

export type MarkTask = (task: Task) => Task;

/**
 * Returns a function that gives a new task its proof, if one of `others` serves an earlier version in the meantime.
 * Once the version `hasProved` itself, further tasks need only accept connections.
 */
export function requireProof(
  view: ReadView,
  service: Service,
  others: () => readonly Task[],
  hasProved = false,
): MarkTask {
  const isUpdating = isUpdateUnderWay(service) || isUpdatePaused(service);
  const plan = isUpdating ? planUpdate(view, service) : undefined;
  // Holding back a task whose predecessor has stopped would only prolong the outage.
  if (plan?.proofMs === undefined || stopsFirst(view, service, plan)) return (task) => task;
  const old = others().find((it) => takesTraffic(view, it) && isTaskDirtyIn(view, service, it));
  if (old === undefined) return (task) => task;
  const isTrusted = hasProved || plan.isRollback || statesHealthCheck(service.spec.task);
  const proof: Proof = {
    periodMs: isTrusted ? 0 : plan.proofMs,
    ports: pairPorts(service.spec, service.previousSpec),
    peers: listAddresses(old),
  };
  const labels = { [taskMarkers.proof]: JSON.stringify(proof) };
  // A held update gives its pinned instances the previous version.
  return (task) => (isTaskDirtyIn(view, service, task) ? task : withTaskLabels(task, labels));
}

export function hasProof({ annotations }: Task): boolean {
  return taskMarkers.proof in annotations.labels;
}

/**
 * Whether a running task has yet to prove itself. The leader waits for a task whose node has not, and trusts its status
 * only while that node is connected: after a leader change, an exit is reported late.
 */
export function isUnproved(
  view: ReadView,
  task: Task,
  proofMs: Millis | undefined,
  now: Millis,
): boolean {
  if (proofMs === undefined || !isRunning(task)) return false;
  if (task.status.message === provedMessage || statesHealthCheck(task.spec)) return false;
  const overdueMs = now - statusTime(task) - proofMs;
  if (overdueMs >= silenceMsMax || isDatedAhead(task, now)) return false;
  const node = view.get("node", task.nodeId);
  if (overdueMs < 0 || node?.status.state !== "READY") return true;
  return node.meta.updatedAt !== undefined && now < fromTimestamp(node.meta.updatedAt) + reportMs;
}
