// Decides how long a replacement waits for a node that cannot start tasks, before it goes to another one.
import type { Node, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { formatAwaitedNode, pressuresOf, unfitObstacle } from "@swarmkit/spec/local-data";
import type { Millis } from "../lib/time.ts";
import { hostOf } from "../model/engine-support.ts";
import { creationTime } from "../model/task-time.ts";
import { replaceAfterMsOf } from "../records/task-liveness.ts";
import type { ReadView } from "../store/types.ts";
import { findLastPlaced } from "./slot-history.ts";

/** A restart or an upgrade of Docker must not separate a task from its volumes. */
const dataWaitMs: Millis = 2 * 60_000;

export interface UnfitWait {
  readonly kind: "wait";
  readonly reason: string;
  /** Undefined if there is no limit. */
  readonly until: Millis | undefined;
}

/** The task waits for `dataNode`, which has its volumes, or else for the node on which its slot ran last. */
export function findUnfitWait(
  view: ReadView,
  task: Task,
  dataNode: Node | undefined,
  now: Millis,
): UnfitWait | undefined {
  const previous = findLastPlaced(task, view);
  const node = dataNode ?? view.get("node", previous?.nodeId ?? "");
  if (node === undefined || node.spec.availability === "DRAIN") return undefined;
  if (!judgeFitness(node).isDisabled) return undefined;
  const waitMs = Math.max(
    replaceAfterMsOf(view, task),
    dataNode ? findDataWaitMs(node, previous) : 0,
  );
  const until = Math.min(creationTime(task), now) + waitMs;
  if (until <= now) return undefined;
  const reason = formatAwaitedNode(hostOf(node), dataNode !== undefined, unfitObstacle);
  return { kind: "wait", reason, until: Number.isFinite(until) ? until : undefined };
}

function findDataWaitMs(node: Node, previous: Task | undefined): Millis {
  // An update must not trade a running task for one without data.
  const isInUse = previous?.status.state === "RUNNING" && isWanted(previous);
  // The data on a full disk is intact, and is often what has filled it.
  const isFull = pressuresOf(node).some((pressure) => pressure !== "memory");
  return isInUse || isFull ? Number.POSITIVE_INFINITY : dataWaitMs;
}
