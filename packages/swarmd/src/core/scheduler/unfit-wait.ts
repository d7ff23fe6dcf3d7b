// Decides how long a replacement waits for a node that cannot start tasks, before it goes to another one.
import type { Node, Task } from "@swarmkit/proto/types";
import { isHostFailure, judgeFitness } from "@swarmkit/spec/fitness";
import { formatAwaitedNode, pressuresOf, unfitObstacle } from "@swarmkit/spec/local-data";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import { hostOf } from "../model/engine-support.ts";
import { hasFailedToStart } from "../model/start-failure.ts";
import { creationTime } from "../model/task-time.ts";
import { replaceAfterMsOf } from "../records/task-liveness.ts";
import type { ReadView } from "../store/types.ts";
import { findLastPlaced, findSlotTasks } from "./slot-history.ts";

/** A restart or an upgrade of Docker must not separate a task from its volumes. */
const dataWaitMs: Millis = 2 * 60_000;

export interface UnfitWait {
  readonly kind: "wait";
  readonly reason: string;
  /** Undefined if there is no limit. */
  readonly until: Millis | undefined;
}

/** The task waits for `dataNode`, which has its volumes, or else for the node on which its predecessor died. */
export function findUnfitWait(
  view: ReadView,
  task: Task,
  dataNode: Node | undefined,
  now: Millis,
): UnfitWait | undefined {
  const node = dataNode ?? findNodeOfDeath(view, task);
  if (node === undefined || node.spec.availability === "DRAIN") return undefined;
  if (!judgeFitness(node).isDisabled) return undefined;
  const earlier = findSlotTasks(task, view).filter(({ nodeId }) => nodeId === node.id);
  const waitMs = Math.max(
    replaceAfterMsOf(view, task),
    dataNode ? findDataWaitMs(node, earlier) : 0,
  );
  // An update may have created the task long before its predecessor stopped.
  const since = Math.max(creationTime(task), ...earlier.map(({ meta }) => toMs(meta.updatedAt)));
  const until = Math.min(since, now) + waitMs;
  if (until <= now) return undefined;
  const reason = formatAwaitedNode(hostOf(node), dataNode !== undefined, unfitObstacle);
  return { kind: "wait", reason, until: Number.isFinite(until) ? until : undefined };
}

/** A task that never ran, or that an update replaces, is not worth waiting for. */
function findNodeOfDeath(view: ReadView, task: Task): Node | undefined {
  const previous = findLastPlaced(task, view);
  if (previous === undefined || hasFailedToStart(previous.status)) return undefined;
  const hasDied = previous.status.state === "FAILED" || isHostFailure(previous.status);
  return hasDied ? view.get("node", previous.nodeId) : undefined;
}

function findDataWaitMs(node: Node, earlier: readonly Task[]): Millis {
  // An update must not trade a running task for one without data.
  const isInUse = earlier.some(({ status }) => status.state === "RUNNING");
  // The data on a full disk is intact, and is often what has filled it.
  const isFull = pressuresOf(node).some((pressure) => pressure !== "memory");
  return isInUse || isFull ? Number.POSITIVE_INFINITY : dataWaitMs;
}
