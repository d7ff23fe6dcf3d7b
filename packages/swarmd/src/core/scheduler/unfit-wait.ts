// Decides how long a replacement waits for a node that is down or cannot start tasks, before it goes to another one.
import type { Node, Task } from "@swarmkit/proto/types";
import { hostFaultsOf, isHostFailure, judgeFitness } from "@swarmkit/spec/fitness";
import {
  formatAwaitedNode,
  formatUnfitUntil,
  lostNodeObstacles,
  pressuresOf,
  readUnfitWait,
  unfitObstacle,
} from "@swarmkit/spec/local-data";
import { findRebootWaitMs } from "@swarmkit/spec/local-data-operations";
import { toMs } from "@swarmkit/spec/text";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { downSince } from "../model/down-since.ts";
import { hostOf } from "../model/engine-support.ts";
import { failedOn } from "../model/task-markers.ts";
import { creationTime } from "../model/task-time.ts";
import { replaceAfterMsOf } from "../records/task-liveness.ts";
import type { ReadView } from "../store/types.ts";
import type { Failovers } from "./failovers.ts";
import { findLastPlaced } from "./slot-history.ts";

/** A restart or an upgrade of Docker must not separate a task from its volumes. */
const dataWaitMs: Millis = 2 * 60_000;

export interface UnfitWait {
  readonly kind: "wait";
  readonly reason: string;
  /** Undefined if there is no limit. */
  readonly until: Millis | undefined;
}

export interface WaitContext {
  readonly failovers: Pick<Failovers, "awaitedUntil">;
  readonly now: Millis;
}

/** The task waits for `dataNode`, which has its volumes, or else for the node on which its predecessor died. */
export function findUnfitWait(
  view: ReadView,
  task: Task,
  dataNode: Node | undefined,
  { failovers, now }: WaitContext,
): UnfitWait | undefined {
  const node = dataNode ?? view.get("node", failedOn(task) ?? "");
  if (node === undefined || node.spec.availability === "DRAIN") return undefined;
  const hasData = dataNode !== undefined;
  const wait = (obstacle: string, until?: Millis): UnfitWait => ({
    kind: "wait",
    reason: formatAwaitedNode(hostOf(node), hasData, obstacle),
    until,
  });
  const { contact, isDisabled } = judgeFitness(node);
  const obstacle = contact === "down" ? lostNodeObstacles.down : unfitObstacle;
  const waitUntil = (until: Millis): UnfitWait | undefined => {
    if (until === Number.POSITIVE_INFINITY) return wait(obstacle);
    return until > now ? wait(formatUnfitUntil(toTimestamp(until), obstacle), until) : undefined;
  };
  const isFailover = failedOn(task) === node.id;
  const replaceAfterMs = isFailover ? replaceAfterMsOf(view, task) : 0;
  // Another leader's clock may have been ahead, which must not turn no wait into one.
  const endOf = (since: Millis, waitMs: Millis): Millis => (waitMs > 0 ? since + waitMs : now);
  if (contact === "down") {
    // A node that was unfit is probably being rebooted for its repair.
    const repairMs = hasData && hasReportedFault(node) ? dataWaitMs : 0;
    const waitMs = Math.max(replaceAfterMs, repairMs, findRebootWaitMs(task, node));
    const until = endOf(downSince(node), waitMs);
    return waitUntil(hasData ? Math.max(until, failovers.awaitedUntil(node.id)) : until);
  }
  if (!isDisabled) return undefined;
  // Only a failover justifies a start without the data. An update does not, and need not wait otherwise.
  if (!isFailover) return hasData ? wait(unfitObstacle) : undefined;
  const replaceAt = endOf(creationTime(task), replaceAfterMs);
  // The task may have waited for other reasons long before the node's last change, which is or follows the fault.
  const unfitSince = Math.max(creationTime(task), toMs(node.meta.updatedAt));
  return waitUntil(hasData ? Math.max(replaceAt, unfitSince + findDataWaitMs(node)) : replaceAt);
}

/** A user who pauses an unfit node has not given up its data, whatever the repair involves. */
export function awaitsRepair(view: ReadView, task: Task, node: Node): boolean {
  if (node.spec.availability !== "PAUSE") return false;
  if (readUnfitWait(task) !== undefined || hasReportedFault(node)) return true;
  // An update has replaced the task that was waiting.
  const last = findLastPlaced(task, view);
  return last !== undefined && isHostFailure(last.status);
}

function hasReportedFault({ description }: Node): boolean {
  return hostFaultsOf(description?.engine).length > 0;
}

/** The data on a full disk is intact, and is often what has filled it. */
function findDataWaitMs(node: Node): Millis {
  const isFull = pressuresOf(node).some((pressure) => pressure !== "memory");
  return isFull ? Number.POSITIVE_INFINITY : dataWaitMs;
}
