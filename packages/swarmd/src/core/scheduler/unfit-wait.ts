// Decides how long a replacement waits for a node that cannot start tasks, before it goes to another one.
import type { Node, Task } from "@swarmkit/proto/types";
import { hostFaultsOf, judgeFitness } from "@swarmkit/spec/fitness";
import {
  formatAwaitedNode,
  formatUnfitUntil,
  pressuresOf,
  readUnfitWait,
  unfitObstacle,
} from "@swarmkit/spec/local-data";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { downSince } from "../model/down-since.ts";
import { hostOf } from "../model/engine-support.ts";
import { failedOn } from "../model/task-markers.ts";
import { creationTime } from "../model/task-time.ts";
import { replaceAfterMsOf } from "../records/task-liveness.ts";
import type { ReadView } from "../store/types.ts";

/** A restart or an upgrade of Docker must not separate a task from its volumes. */
const dataWaitMs: Millis = 2 * 60_000;
const repairObstacle = "it has recovered, but is still paused";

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
  const node = dataNode ?? view.get("node", failedOn(task) ?? "");
  if (node === undefined || node.spec.availability === "DRAIN") return undefined;
  const hasData = dataNode !== undefined;
  const wait = (obstacle: string, until?: Millis): UnfitWait => ({
    kind: "wait",
    reason: formatAwaitedNode(hostOf(node), hasData, obstacle),
    until,
  });
  const { contact, isDisabled } = judgeFitness(node);
  const waitFrom = (since: Millis, waitMs: Millis): UnfitWait | undefined => {
    const until = Math.min(since, now) + waitMs;
    if (!Number.isFinite(until)) return wait(unfitObstacle);
    return until > now ? wait(formatUnfitUntil(toTimestamp(since + waitMs)), until) : undefined;
  };
  if (contact === "down") {
    // A node that was unfit is probably being rebooted for its repair.
    const wasUnfit = hostFaultsOf(node.description?.engine).length > 0;
    return hasData && wasUnfit ? waitFrom(downSince(node), dataWaitMs) : undefined;
  }
  if (!isDisabled) {
    // A user who pauses a node to repair it has not given up its data.
    const hasWaited = readUnfitWait(task) !== undefined || task.status.err.endsWith(repairObstacle);
    const isPaused = node.spec.availability === "PAUSE";
    return hasData && hasWaited && isPaused ? wait(repairObstacle) : undefined;
  }
  // Only a failover justifies a start without the data. An update does not, and need not wait otherwise.
  if (failedOn(task) !== node.id) return hasData ? wait(unfitObstacle) : undefined;
  const waitMs = Math.max(replaceAfterMsOf(view, task), hasData ? findDataWaitMs(node) : 0);
  return waitFrom(creationTime(task), waitMs);
}

/** The data on a full disk is intact, and is often what has filled it. */
function findDataWaitMs(node: Node): Millis {
  const isFull = pressuresOf(node).some((pressure) => pressure !== "memory");
  return isFull ? Number.POSITIVE_INFINITY : dataWaitMs;
}
